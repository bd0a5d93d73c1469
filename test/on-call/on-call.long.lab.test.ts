import { existsSync, readFileSync } from 'node:fs'
import { mkdtemp, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { $ } from 'zx'
import { ownModule } from '../../lib/base/std/installation.ts'
import { LAB_COMMAND, labTarget } from '../../lib/cluster/targets/lab.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { Administrator } from '../nights/administrator.ts'
import { installMesh, POLICIES } from '../nights/policies.ts'
import { ACCESS } from './repairs.ts'

/** Faults on a cluster where other people act too. The tests share a lab, and add to it in their order. */
const NAME = 'on-call'
const stack = new AsyncDisposableStack()
let [dir, context] = ['', '']
let env: NodeJS.ProcessEnv
let admin: Administrator

beforeAll(async () => {
  dir = stack.use(await mkdtempDisposable(join(tmpdir(), 'zonefall-on-call-'))).path
  const options = { name: NAME, namespace: 'default', keep: false, timers: 'short' } as const
  const { signal } = new AbortController()
  const lab = await labTarget({ ...options, images: ['etcd', 'valkey'] }).start({
    onStep() {},
    signal,
  })
  stack.defer(() => lab.stop())
  const { kubeconfig, aws } = lab.description
  context = lab.description.context
  const access = {
    kubectl: [await labKubectl(), `--kubeconfig=${kubeconfig}`],
    lab: [...LAB_COMMAND, '--name', NAME],
    awsEndpoint: aws!.endpoint!,
  }
  env = {
    ...process.env,
    ZONEFALL_LAB: NAME,
    KUBECONFIG: kubeconfig,
    [ACCESS]: JSON.stringify(access),
  }
  admin = new Administrator(access)
  for (const name of ['zonefall', 'zonefall-runs', 'shop'])
    await admin.kubectl(`create namespace ${name}`)
  const consent = [
    `clusterUid=${lab.clusterUid}`,
    'nodeGroups=*',
    'faults=*',
    'namespaces=*',
    'evictions=shop',
  ]
  await admin.kubectl(
    '-n zonefall create configmap consent',
    ...consent.map((one) => `--from-literal=${one}`),
  )
})
afterAll(() => stack.disposeAsync())

async function start(names: readonly string[], hasEc2: boolean) {
  const out = await mkdtemp(join(dir, 'run-'))
  const target = hasEc2 ? ['--target=lab'] : ['--target=kubeconfig', `--context=${context}`]
  const args = ['run', ...names.map((name) => `/ended/${name}`), ...target, '--out', out]
  const shell = $({ cwd: import.meta.dirname, env, verbose: true, nothrow: true })
  const running = shell`exec ${process.execPath} ${ownModule('lib/cli/main.ts')} ${args}`
  const ended = running.exitCode.then(async () => (await readRun(join(out, 'latest'))).summary)
  const file = join(out, 'latest/timeline.ndjson')
  return { running, ended, timeline: () => (existsSync(file) ? readFileSync(file, 'utf8') : '') }
}

/** @param changes what each scenario must say of its fault's end, or `pass` */
async function expectResults(changes: Record<string, string>, hasEc2: boolean): Promise<string> {
  const run = await start(Object.keys(changes), hasEc2)
  const { results, undoErrors, leaks } = await run.ended
  const seen = results.map(({ id, outcome, reason }) => [
    id.split('/').at(-1),
    `${outcome} ${reason}`,
  ])
  const wanted = Object.entries(changes).map(([name, change]) => [
    name,
    expect.stringMatching(
      change === 'pass' ? /^pass/ : `^unknown Something ended .*${change}.* UTC`,
    ),
  ])
  expect(Object.fromEntries(seen)).toEqual(Object.fromEntries(wanted))
  expect(results.filter(({ zoneTest }) => zoneTest?.trial.survived === true)).toEqual([])
  expect([...undoErrors, ...leaks]).toEqual([])
  return run.timeline()
}

test('no fault that somebody has ended gives a verdict', { timeout: 40 * 60_000 }, async () => {
  const timeline = await expectResults(
    {
      drain: 'was uncordoned',
      stop: 'was started',
      'other-acl': 'was given the network ACL',
      'acl-rule': 'a rule that allows traffic',
      capacity: 'has capacity again',
      link: 'was deleted',
      delay: 'was deleted',
      detach: 'was attached again',
      'out-of-service': 'was removed',
      trial: 'was started',
      cordon: 'was uncordoned',
    },
    true,
  )
  expect(timeline).toContain('while its zone was closed')
})

test('nor does a stall or a pause', async () => {
  const stall = 'The experiment was stopp'
  const timeline = await expectResults(
    { stall, 'zone-stall': stall, pause: 'was continued', 'by-itself': 'pass' },
    true,
  )
  expect(timeline).toContain('Something ended the fault pause-process')
})

test('nor does one without EC2, and a dead metrics API leaves nothing to clean up', async () => {
  await admin.kubectl('apply -f', POLICIES)
  const timeline = await expectResults({ freeze: 'was deleted', iptables: 'was deleted' }, false)
  expect(timeline).toContain('is empty, but stays Terminating')
})

test('after Ctrl-C, a protected pod stays while its node is slow to return', async () => {
  const tolerations = ['unreachable', 'not-ready'].map((name) => ({
    key: `node.kubernetes.io/${name}`,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 20,
  }))
  const spec = { tolerations, nodeSelector: { 'topology.kubernetes.io/zone': 'us-east-1a' } }
  await admin.kubectl(
    '-n zonefall run web --image=registry.k8s.io/pause:3.10 --overrides',
    JSON.stringify({ spec }),
  )
  const run = await start(['held'], true)
  await expect.poll(run.timeline, { timeout: 300_000, interval: 500 }).toContain('fault.observed')
  await admin.lab('capacity us-east-1a off')
  process.kill(run.running.pid!, 'SIGINT')
  await delay(35_000)
  await admin.lab('capacity us-east-1a on')
  await run.ended
  const { metadata } = JSON.parse(await admin.kubectl('-n zonefall get pod web -o json'))
  await admin.kubectl('-n zonefall delete pod web')
  expect(metadata.deletionTimestamp).toBeUndefined()
  expect((await run.running).text()).toContain('The run injected 1 fault.')
})

test('a webhook on the lost node blocks neither a heal nor a termination', async () => {
  await installMesh(admin, dir)
  const podOfMesh = () => admin.kubectl('-n shop get pods -o name')
  const before = await podOfMesh()
  const timeline = await expectResults({ 'beside-webhook': 'pass' }, false)
  expect(timeline).toContain('shop/mesh has pods only in us-east-1a')
  // A heal that had waited for the webhook's eviction would pass too.
  expect(await podOfMesh()).toBe(before)
  await expectResults({ 'webhook-terminated': 'pass' }, true)
})
