import { createHash } from 'node:crypto'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import {
  DONE,
  networkAcl,
  type Script,
  scriptedEc2,
} from '../../cluster/aws/testing/scripted-ec2.ts'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { kubeconfigFor } from '../../cluster/kube/testing/api-server.ts'
import { startBreakableProxy } from '../../cluster/kube/testing/breakable-proxy.ts'
import type { AwsAccess } from '../../base/model/target.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { closeServer, listenOnLoopback } from '../../base/std/testing/listen.ts'
import { Journal } from '../run/journal.ts'
import { Timeline } from '../run/timeline.ts'
import { undoAll, type UndoContext, undoToTheEnd } from './undo.ts'

const { undoOne, firstRetry } = BUDGETS
let dir = ''
beforeEach(() => {
  Object.assign(BUDGETS, { firstRetry: 5 })
  dir = mkdtempSync(join(tmpdir(), 'zonefall-undo-'))
})
afterEach(() => {
  Object.assign(BUDGETS, { undoOne, firstRetry })
  vi.unstubAllEnvs()
  rmSync(dir, { recursive: true })
})

const KEYS = { accessKeyId: 'a', secretAccessKey: 's' }

/** A run with an ACL to delete. This address is its EC2. */
async function runWithAcl(
  endpoint: string,
  credentials: Partial<AwsAccess> = KEYS,
): Promise<UndoContext> {
  const kubeconfig = join(dir, 'kubeconfig')
  writeFileSync(kubeconfig, kubeconfigFor('https://127.0.0.1:1', 'x'))
  const journal = new Journal(join(dir, 'journal.ndjson'))
  const undo = { kind: 'delete-acl', token: 't' } as const
  await journal.change({ scenario: 's', action: 'cut', undo }, () => Promise.resolve())
  return {
    id: 'r',
    cluster: await Cluster.connect({ kubeconfig, context: 'x' }),
    target: {
      kind: 'eks',
      context: 'x',
      aws: { region: 'us-east-1', account: '1', endpoint, answersBehindMs: 1000, ...credentials },
    },
    journal,
    timeline: new Timeline(join(dir, 'timeline.ndjson'), Date.now(), 'supervisor'),
    startedAtEpochMs: Date.now(),
  }
}

const throttled = { error: 'RequestLimitExceeded' }
const script: Script = {
  DescribeNetworkAcls: [networkAcl('acl-cut', { token: 't' })],
  DeleteNetworkAcl: [DONE],
  GetCallerIdentity: [
    {
      xml: '<GetCallerIdentityResult><Account>1</Account><Arn>arn</Arn></GetCallerIdentityResult>',
    },
  ],
}

test('an account that is throttled for longer than the SDK tries: the undo goes on, and says so', async () => {
  // The SDK gives up after ten attempts.
  const DeleteNetworkAcl = [...Array.from({ length: 11 }, () => throttled), DONE]
  await using ec2 = await scriptedEc2({ ...script, DeleteNetworkAcl }, 1000)
  const run = await runWithAcl(ec2.url)
  const told: string[] = []
  const tell = (text: string) => void told.push(text)
  expect(await undoAll(run, run.journal.pending(), { tell })).toEqual([])
  expect(run.journal.pending()).toEqual([])
  expect(told).toEqual(['"cut" is not undone yet, trying again: RequestLimitExceeded.'])
}, 60_000)

test('a refusal is final: it is told after one call', async () => {
  const DeleteNetworkAcl = [{ error: 'UnauthorizedOperation' }]
  await using ec2 = await scriptedEc2({ ...script, DeleteNetworkAcl }, 1000)
  const run = await runWithAcl(ec2.url)
  expect(await undoToTheEnd(run, run.journal.pending())).toMatchObject([
    { text: '"cut" could not be undone: UnauthorizedOperation.' },
  ])
  expect(ec2.calls.filter((call) => call.startsWith('Delete'))).toHaveLength(1)
})

test('the end of a run outlasts a network that is away for longer than one undo may take', async () => {
  await using ec2 = await scriptedEc2(script, 1000)
  await using proxy = await startBreakableProxy(Number(new URL(ec2.url).port))
  const run = await runWithAcl(`http://127.0.0.1:${proxy.port}`)
  Object.assign(BUDGETS, { undoOne: 3000 })
  proxy.isClosed = true
  expect(await undoAll(run, run.journal.pending())).toMatchObject([
    { text: expect.stringMatching(/^"cut" could not be undone: .*last seen: .*ECONNRESET/) },
  ])
  setTimeout(() => (proxy.isClosed = false), 5000)
  expect(await undoToTheEnd(run, run.journal.pending())).toEqual([])
  expect(run.journal.pending()).toEqual([])
}, 60_000)

const CONFIG = `[profile sso]
sso_session = staff
sso_account_id = 1
sso_role_name = chaos
[sso-session staff]
sso_start_url = https://example.com/start
sso_region = us-east-1
[profile process]
credential_process = cat KEYS`

/** Logs in with `aws sso login`, as far as the SDK sees it. */
function signIn(expiresAt: string): void {
  const cache = join(dir, '.aws/sso/cache')
  mkdirSync(cache, { recursive: true })
  const file = `${createHash('sha1').update('staff').digest('hex')}.json`
  writeFileSync(join(cache, file), JSON.stringify({ accessToken: 't', expiresAt }))
}

const NEVER = '2099-01-01T00:00:00Z'

test.for([
  ['has expired', 'sso', /To refresh this SSO session run 'aws sso login'/],
  ['can’t be used without a network', 'sso', /ECONNRESET|socket hang up/],
  ['comes from a command that fails', 'process', /Could not load credentials from any providers/],
] as const)(
  'an undo waits for a login that %s, and says so',
  { timeout: 60_000 },
  async ([how, profile, why]) => {
    await using ec2 = await scriptedEc2(script, 1000)
    const roleCredentials = { ...KEYS, sessionToken: 't', expiration: Date.parse(NEVER) }
    const portal = createServer((_, response) => response.end(JSON.stringify({ roleCredentials })))
    const { port } = new URL(await listenOnLoopback(portal))
    await using proxy = await startBreakableProxy(Number(port))
    proxy.isClosed = how.includes('network')
    signIn(how === 'has expired' ? '2020-01-01T00:00:00Z' : NEVER)
    const keys = join(dir, 'keys.json')
    writeFileSync(join(dir, 'config'), CONFIG.replace('KEYS', keys))
    const environment = {
      HOME: dir,
      AWS_CONFIG_FILE: join(dir, 'config'),
      AWS_SHARED_CREDENTIALS_FILE: join(dir, 'none'),
      AWS_EC2_METADATA_DISABLED: 'true',
      AWS_ENDPOINT_URL_SSO: `http://127.0.0.1:${proxy.port}`,
      AWS_ENDPOINT_URL_STS: ec2.url,
    }
    for (const [name, value] of Object.entries(environment)) vi.stubEnv(name, value)
    const run = await runWithAcl(ec2.url, { profile })
    const told: string[] = []
    const tell = (text: string): void => {
      told.push(text)
      signIn(NEVER)
      proxy.isClosed = false
      const { accessKeyId: AccessKeyId, secretAccessKey: SecretAccessKey } = KEYS
      writeFileSync(keys, JSON.stringify({ Version: 1, AccessKeyId, SecretAccessKey }))
    }
    expect(await undoAll(run, run.journal.pending(), { tell })).toEqual([])
    expect(run.journal.pending()).toEqual([])
    expect(told).toEqual([expect.stringMatching(why)])
    await closeServer(portal)
  },
)
