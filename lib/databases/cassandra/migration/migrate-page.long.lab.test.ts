import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFile, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'
import { migrationPolicy } from '../../../../test/benches/restricted-access.ts'
import { LEGACY_NAMES } from './legacy-user-data.ts'
import { EksLegacyRing, upIn } from './testing/eks-legacy-ring.ts'

/**
 * Types the commands of docs/migrate-from-ec2.md, line by line, as a person would. The lab is used
 * like an EKS cluster. Pods take over a ring on three machines, and then the ring goes back. The
 * test also shows that the page names all the rights and steps that are needed.
 */
const ROWS = 500

let ring: EksLegacyRing

beforeAll(async () => {
  ring = await EksLegacyRing.start('migrate-page')
  await writeRows()
})
afterAll(() => ring[Symbol.asyncDispose]())

async function writeRows(): Promise<void> {
  const inserts = Array.from(
    { length: ROWS },
    (_, id) => `INSERT INTO legacy.documents (id, body) VALUES (${id}, 'row ${id}');`,
  )
  await ring.onFirst(`cqlsh << 'END'
CREATE KEYSPACE legacy WITH replication = {'class': 'NetworkTopologyStrategy', '${LEGACY_NAMES.datacenter}': 3};
CREATE TABLE legacy.documents (id int PRIMARY KEY, body text);
CONSISTENCY ALL
${inserts.join('\n')}
END`)
}

/** The commands on a page, which are the lines that are indented by four spaces. */
const commandsOf = (page: string): string =>
  page
    .split('\n')
    .filter((line) => line.startsWith('    '))
    .map((line) => line.slice(4))
    .join('\n')

interface Typed {
  readonly code: number | null
  /** The output in parts, one for each command. Each part begins with the command's line. */
  readonly said: readonly string[]
}

/** Runs lines in one shell. The first line that fails ends it. */
async function type(lines: string): Promise<Typed> {
  // A single stream keeps each command's output after its line. A shell of root doesn't take PS4
  // from the environment.
  const script = `exec 2>&1\nPS4=@\nset -x\n${lines}`
  const child = spawn('bash', ['-euo', 'pipefail', '-c', script], {
    cwd: ring.bench.dir,
    env: { ...process.env, ...ring.bench.env, PATH: await ring.path() },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let output = ''
  child.stdout.on('data', (data: Buffer) => (output += data.toString()))
  await once(child, 'close')
  return { code: child.exitCode, said: output.split(/^@+/m).slice(1) }
}

test(
  'every command of the page does what the page says, with the rights that it asks for',
  { timeout: 30 * 60_000 },
  async () => {
    const { bench, ec2, machines } = ring
    await symlink(join(INSTALL_ROOT, 'manifests'), join(bench.dir, 'manifests'))
    const page = await readFile(join(INSTALL_ROOT, 'docs/migrate-from-ec2.md'), 'utf8')
    const written = ['i-0aaaaaaaaaaaaaaaa', 'i-0bbbbbbbbbbbbbbbb', 'i-0cccccccccccccccc']
    const addresses = ['10.0.1.20', '10.0.2.20', '10.0.3.20']
    let lines = commandsOf(page)
      .replaceAll('123456789012', '000000000000')
      .replaceAll('--context staging', `--context ${bench.context}`)
    for (const [index, { instanceId, address }] of machines.entries()) {
      lines = lines
        .replaceAll(written[index] ?? '', instanceId)
        .replaceAll(addresses[index] ?? '', address)
    }
    const { code, said } = await type(lines)
    expect([code, said.slice(-2)]).toEqual([0, said.slice(-2)])
    expect(said.length).toBeGreaterThan(20)

    const all = (start: string): string[] => said.filter((text) => text.startsWith(start))
    const policy: unknown = JSON.parse(
      await readFile(join(bench.dir, 'migrate-policy.json'), 'utf8'),
    )
    expect(policy).toEqual(await migrationPolicy('legacy-cassandra-*'))
    const [planned, checked, run] = all('npx zonefall migrate')
    expect(planned).toContain('becomes cassandra-2: a copy of vol-')
    expect(checked).toContain('kind: PersistentVolumeClaim')
    expect(checked).not.toMatch(/^(refuse|warn) /m)
    expect(run).toMatch(/cassandra-2 has vol-\w+, the copy of i-/)
    // The rows are counted three times: before, in the pods, and after the way back. The counts are
    // equal.
    const counts = said.filter((text) => text.includes('SELECT count(*)'))
    const counted = counts.filter((text) => new RegExp(`^ +${ROWS}$`, 'm').test(text))
    expect([counted.length, counts]).toEqual([3, counts])
    const [inPods] = all('kubectl --context chaos -n db exec cassandra-0 -- nodetool status')
    expect(upIn(inPods ?? '')).toBe(machines.length)
    const [snapshotsGone, undone] = all('npx zonefall cleanup')
    expect(snapshotsGone).toContain('Migration legacy-to-db: its snapshots are gone.')
    expect(undone).toContain('deleted StatefulSet db/cassandra')
    expect(undone).toContain('Migration legacy-to-db: undone.')

    // The old machines are there with their own volumes, and everything that was made is gone.
    const volumes = await ec2.listVolumes()
    expect(volumes.filter(({ SnapshotId }) => SnapshotId)).toEqual([])
    expect(await ec2.listSnapshots()).toEqual([])
    await ring.untilUp()
  },
)
