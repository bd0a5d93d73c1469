import { execFile } from 'node:child_process'
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { PodSession } from '../../lib/databases/cassandra/driver/pod-session.ts'
import type { DatabaseLogin } from '../../lib/traffic/driver/login/login.ts'
import { Cluster, orAbsent } from '../../lib/cluster/kube/client/cluster.ts'
import { labTarget } from '../../lib/cluster/targets/lab.ts'
import type { StartedTarget } from '../../lib/cluster/targets/target.ts'
import {
  testCertificates,
  type TestCertificate,
} from '../../lib/traffic/driver/login/testing/test-certificates.ts'

/**
 * Databases that ask their clients for a login. The runs use the command line as a person does. The
 * Secrets are in the namespace `zonefall`. Their content must not be in any file that a run leaves.
 */
const LAB = 'login-test'
const NAMESPACE = 'login'
const MAIN = join(import.meta.dirname, '../../lib/cli/main.ts')
const PASSWORD = 'Ruebezahl-4711'
const MINUTES = 60_000

let lab: StartedTarget
let cluster: Cluster
let dir = ''
let certificates: Record<'db.example.com' | 'client' | 'stranger', TestCertificate>

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'zonefall-login-'))
  certificates = await testCertificates(['db.example.com', 'client', 'stranger'])
  const target = labTarget({
    namespace: NAMESPACE,
    keep: false,
    name: LAB,
    timers: 'short',
    images: ['mysql', 'cassandra-5.0'],
  })
  const { signal } = new AbortController()
  lab = await target.start({ onStep: () => undefined, signal })
  cluster = await Cluster.connect(lab.description)
  await cluster.core.createNamespace({ body: { metadata: { name: 'zonefall' } } })
  await makeSecret('cassandra-login', {
    username: 'zoe',
    password: PASSWORD,
    wrong: 'Rapunzel-0815',
  })
  await makeSecret('mysql-root', { password: PASSWORD, wrong: 'Rapunzel-0815' })
  for (const system of ['cassandra', 'mysql']) {
    await makeSecret(`${system}-server-tls`, certificates['db.example.com'])
    await makeSecret(`${system}-client-tls`, certificates.client)
  }
})
afterAll(async () => {
  await lab.stop()
  await rm(dir, { recursive: true })
})

async function makeSecret(name: string, stringData: object): Promise<void> {
  await cluster.core.createNamespacedSecret({
    namespace: 'zonefall',
    body: { metadata: { name }, stringData: { ...stringData } },
  })
}

interface Ended {
  readonly exitCode: number
  readonly output: string
  readonly out: string
}

/** `npx zonefall run` with these databases in its zonefall.config.ts. */
async function run(
  filters: readonly string[],
  databases: object,
  ...flags: readonly string[]
): Promise<Ended> {
  const out = await mkdtemp(join(dir, 'out-'))
  const config = join(out, 'zonefall.config.ts')
  await writeFile(config, `export default ${JSON.stringify({ databases })}`)
  const options = ['--config', config, '--namespace', NAMESPACE, '--out', out, '--timers', 'short']
  const { exitCode, output } = await zonefall('run', ...filters, ...options, ...flags)
  await writeFile(join(out, 'output.txt'), output)
  return { exitCode, output, out }
}

async function zonefall(...args: readonly string[]): Promise<Omit<Ended, 'out'>> {
  const env = { ...process.env, ZONEFALL_LAB: LAB, NO_COLOR: '1' }
  const child = promisify(execFile)(process.execPath, [MAIN, ...args], { env, maxBuffer: 2 ** 26 })
  return child.then(
    ({ stdout, stderr }) => ({ exitCode: 0, output: stdout + stderr }),
    (error: { code: number; stdout: string; stderr: string }) => ({
      exitCode: error.code,
      output: error.stdout + error.stderr,
    }),
  )
}

/**
 * The files below a folder that contain one of these texts, plain or in the encoding of Secrets.
 */
async function filesWith(folder: string, texts: readonly string[]): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true })
  const wanted = texts.flatMap((text) => [text, Buffer.from(text).toString('base64').slice(0, -4)])
  const found: string[] = []
  for (const entry of entries.filter((one) => one.isFile())) {
    const path = join(entry.parentPath, entry.name)
    const content = await readFile(path, 'latin1')
    if (wanted.some((text) => content.includes(text))) found.push(path)
  }
  return found
}

/** A part of a certificate's key by which the key can be found in a text. */
const secretOf = ({ 'tls.key': key }: TestCertificate): string => key.split('\n')[1] ?? ''

const manifests = (system: string): string =>
  join(import.meta.dirname, '../../lib/traffic/driver/login/testing', `${system}-login.yaml`)

const CASSANDRA = {
  manifests: manifests('cassandra'),
  credentials: { secret: 'cassandra-login' },
  tls: {
    secret: 'cassandra-client-tls',
    certKey: 'tls.crt',
    keyKey: 'tls.key',
    serverName: 'db.example.com',
  },
}

test('a Secret, or a key of it, that is nowhere is refused before anything is touched', async () => {
  const without = { ...CASSANDRA, credentials: { secret: 'nowhere' } }
  const absent = await run(['cassandra/clients'], { cassandra: without })
  expect(absent).toMatchObject({
    exitCode: 3,
    output: expect.stringContaining('The Secret nowhere that the setup needs is neither in'),
  })
  const lacking = { ...CASSANDRA, credentials: { secret: 'cassandra-login', passwordKey: 'pwd' } }
  expect(await run(['cassandra/clients'], { cassandra: lacking })).toMatchObject({
    exitCode: 3,
    output: expect.stringMatching(/cassandra-login .* has no pwd, only password, username, wrong/),
  })
  expect(await orAbsent(cluster.core.readNamespace({ name: NAMESPACE }))).toBeUndefined()
})

test(
  'Cassandra with roles, and certificates on both sides, serves the clients of every zone',
  async () => {
    const { exitCode, output, out } = await run(
      ['cassandra/clients'],
      { cassandra: CASSANDRA },
      '--keep',
    )
    expect(output).toContain('1 passed, 0 failed, 0 unknown, 0 skipped')
    expect(exitCode).toBe(0)
    const secrets = [
      PASSWORD,
      secretOf(certificates.client),
      secretOf(certificates['db.example.com']),
    ]
    expect(await filesWith(out, secrets)).toEqual([])
    // Proves that the search finds texts that are there.
    expect(await filesWith(out, ['zonefall-agent-', 'cassandra-login'])).not.toEqual([])

    const pod = await cluster.core.readNamespacedPod({ name: 'cassandra-0', namespace: NAMESPACE })
    const target = {
      namespace: NAMESPACE,
      pod: 'cassandra-0',
      uid: pod.metadata?.uid ?? '',
      port: 9042,
    }
    const { client, stranger } = certificates
    const tls = { ca: client['ca.crt'], cert: client['tls.crt'], key: client['tls.key'] }
    const refused = async (login: DatabaseLogin): Promise<string> =>
      PodSession.open(cluster, target, login).then(
        () => 'it was let in',
        (error: Error) => error.message,
      )
    const credentials = { username: 'zoe', password: 'Rapunzel-0815' }
    expect(
      await Promise.all([
        refused({ tls, credentials }),
        refused({ tls: { ...tls, serverName: 'other.example.com' }, credentials }),
        refused({ tls: { ...tls, ca: stranger['tls.crt'] }, credentials }),
        refused({ tls }),
      ]),
    ).toEqual([
      expect.stringMatching(
        /^The database in pod cassandra-0 refuses the credentials: .*incorrect/,
      ),
      expect.stringMatching(
        /^The certificate of the database in pod cassandra-0 is not taken: .*other/,
      ),
      expect.stringMatching(/^The certificate of the database in pod cassandra-0 is not taken: /),
      expect.stringMatching(/^The database in pod cassandra-0 refuses the credentials: /),
    ])
    expect(await zonefall('cleanup', '--out', out)).toMatchObject({ exitCode: 0 })
    expect(await orAbsent(cluster.core.readNamespace({ name: NAMESPACE }))).toBeUndefined()
  },
  15 * MINUTES,
)

const MYSQL = {
  manifests: manifests('mysql'),
  credentials: { secret: 'mysql-root', username: 'root' },
  tls: { secret: 'mysql-client-tls', certKey: 'tls.crt', keyKey: 'tls.key' },
}

test(
  'MySQL with a password for root and nothing in the clear serves the clients of every zone',
  async () => {
    const { exitCode, output, out } = await run(
      ['mysql/tutorial/services', 'mysql/clients/replica-deleted'],
      { mysql: { ...MYSQL, tls: { ...MYSQL.tls, serverName: 'db.example.com' } } },
      '--hold=5s',
    )
    expect(output).toContain('2 passed, 0 failed, 0 unknown, 0 skipped')
    expect(exitCode).toBe(0)
    const keys = [certificates.client, certificates['db.example.com']].map((one) => secretOf(one))
    expect(await filesWith(out, [PASSWORD, ...keys])).toEqual([])
    expect(await orAbsent(cluster.core.readNamespace({ name: NAMESPACE }))).toBeUndefined()
  },
  20 * MINUTES,
)

test(
  'a password that the database refuses makes the verdict unknown, and says whose it is',
  async () => {
    const wrong = { ...MYSQL, credentials: { ...MYSQL.credentials, passwordKey: 'wrong' } }
    const { exitCode, output, out } = await run(['mysql/tutorial/services'], { mysql: wrong })
    expect(output).toMatch(
      /The database in pod mysql-[01] refuses the credentials: Access denied for user 'root'@/,
    )
    expect(output).toContain('under databases.mysql.credentials in zonefall.config.ts')
    expect(exitCode).toBe(2)
    expect(await filesWith(out, [PASSWORD, 'Rapunzel-0815'])).toEqual([])
  },
  10 * MINUTES,
)
