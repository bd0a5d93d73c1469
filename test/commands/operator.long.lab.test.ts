import { execFile } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { V1PodSpec } from '@kubernetes/client-node'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { neededOnLab } from '../../lib/discovery/recognition/recognize.ts'
import { SMALL_PASSWORD, SMALL_POSTGRES, startSmallOperator } from '../benches/small-operator.ts'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { isPodReady } from '../../lib/cluster/kube/pod-state.ts'
import { readManifests, shippedManifests } from '../../lib/runner/project/manifests.ts'
import { poll, until } from '../../lib/base/std/poll.ts'
import { labTarget } from '../../lib/cluster/targets/lab.ts'

const name = `${process.env['ZONEFALL_LAB'] ?? 'test'}-op`
const cwd = mkdtempSync(join(tmpdir(), 'zonefall-operator-'))
const stack = new AsyncDisposableStack()
const timeout = 900_000
let cluster: Cluster
let zone = ''
let patch: ((spec: V1PodSpec) => void) | undefined

function zonefall(command: string): Promise<{ code: unknown; output: string }> {
  const args = [join(import.meta.dirname, '../../lib/cli/bin.js'), ...command.split(' ')]
  const env = { ...process.env, ZONEFALL_LAB: name }
  return new Promise((resolve) => {
    execFile(process.execPath, args, { cwd, env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, output: stderr + stdout }),
    )
  })
}

function ended(code: number, pattern: RegExp): unknown {
  return { code, output: expect.stringMatching(pattern) }
}

function filesWithPassword(): string[] {
  return readdirSync(cwd, { recursive: true, withFileTypes: true })
    .flatMap((entry) => (entry.isFile() ? join(entry.parentPath, entry.name) : []))
    .filter((path) => readFileSync(path, 'utf8').includes(SMALL_PASSWORD))
}

beforeAll(async () => {
  stack.defer(() => rmSync(cwd, { recursive: true }))
  writeFileSync(
    join(cwd, 'db.json'),
    JSON.stringify({ ...SMALL_POSTGRES, metadata: { name: 'orders' } }),
  )
  // The operator runs in this process, so no run can find its pods.
  writeFileSync(join(cwd, 'zonefall.config.ts'), "export default { accept: ['operator-not-seen'] }")
  const images = neededOnLab(await readManifests(shippedManifests('patroni-sync')))
  const target = labTarget({
    name,
    images,
    namespace: 'default',
    keep: false,
    timers: 'short',
    networkPolicy: true,
  })
  const lab = await target.start({ onStep: () => undefined, signal: new AbortController().signal })
  stack.defer(() => lab.stop())
  cluster = await Cluster.connect(lab.description)
  zone = lab.description.zones[1]?.name ?? ''
}, timeout)
afterEach(() => {
  patch = undefined
})
afterAll(() => stack.disposeAsync())

test("an operator's object needs its operator", { timeout }, async () => {
  expect(await zonefall('plan -f db.json')).toEqual(ended(3, /Install the operator.*--existing/s))
  stack.use(await startSmallOperator(cluster, (spec) => patch?.(spec)))
  expect(await zonefall('plan -f db.json')).toEqual(ended(0, /SmallPostgres orders/))
})

test.for(['plan', 'run'])(
  '%s stops at a reference to another namespace',
  { timeout },
  async (command) => {
    const spec = { serverRef: { name: 'ledger', namespace: 'shop' } }
    writeFileSync(
      join(cwd, 'ref.json'),
      JSON.stringify({ ...SMALL_POSTGRES, metadata: { name: 'orders' }, spec }),
    )
    expect(await zonefall(`${command} -f ref.json`)).toEqual(ended(3, /spec\.serverRef\.namespace/))
  },
)

test('a run stops if the operator gives its pods a bucket', { timeout }, async () => {
  patch = ({ containers }) => containers[0]?.env?.push({ name: 'WAL_S3_BUCKET', value: 'invented' })
  expect(await zonefall('run -f db.json --quick')).toEqual(ended(2, /WAL_S3_BUCKET/))
})

test("a run stops if the operator's pods look for a foreign server", { timeout }, async () => {
  const image = 'ghcr.io/zalando/spilo-17:4.0-p2'
  const live = { namespace: 'default', name: 'live' }
  const server = { name: 'live', image, command: ['python3', '-m', 'http.server', '5432'] }
  await cluster.core.createNamespacedPod({
    ...live,
    body: { metadata: live, spec: { containers: [server], terminationGracePeriodSeconds: 0 } },
  })
  const address = await poll({ what: 'the live server', budget: 'podReady' }, async () => {
    const { status } = await cluster.core.readNamespacedPod(live)
    return status?.podIP
      ? { done: true, value: status.podIP }
      : { done: false, seen: status?.phase }
  })
  const command = ['bash', '-c', `while :; do cat </dev/tcp/${address}/5432; sleep 1; done`]
  patch = ({ containers }) => containers.push({ name: 'joiner', image, command })
  const run = await zonefall('run -f db.json --quick')
  await cluster.core.deleteNamespacedPod(live)
  expect(run).toEqual(ended(2, /reach.*default\/live/s))
})

test("an operator's database is tested, and leaves nothing behind", { timeout }, async () => {
  const run = await zonefall(`run -f db.json --quick --zone ${zone}`)

  expect(run).toEqual(
    ended(
      0,
      /Deployment patroni-pgbouncer.*Your PostgreSQL survive.*accepted risk operator-not-seen/s,
    ),
  )
  expect((await cluster.core.listPersistentVolume()).items).toEqual([])
  expect(
    (await cluster.core.listSecretForAllNamespaces({ fieldSelector: 'metadata.name=patroni' }))
      .items,
  ).toEqual([])
  expect(filesWithPassword()).toEqual([])
})

test(
  '--existing finds the same database, and a run of it can be resumed',
  { timeout },
  async () => {
    const namespace = 'shop'
    await cluster.core.createNamespace({ body: { metadata: { name: namespace } } })
    await cluster.objects.create({ ...SMALL_POSTGRES, metadata: { name: 'orders', namespace } })
    await until({ what: 'the database', budget: 'podReady', intervalMs: 2000 }, async () => {
      const { items } = await cluster.core.listNamespacedPod({ namespace })
      return items.filter((pod) => isPodReady(pod)).length === 6 || 'not ready'
    })
    expect(await zonefall('plan --existing shop/patroni')).toEqual(
      ended(0, /can lose other clients' recent writes/),
    )
    expect(await zonefall('doctor --existing shop/patroni')).toEqual(
      ended(0, /3 of 3 servers are Ready/),
    )
    const first = await zonefall(
      `run --existing shop/app=patroni --quick --zone ${zone} --time-limit 1s`,
    )
    expect(first).toEqual(ended(2, /Found shop\/patroni.*--resume/s))

    expect(await zonefall('run --resume')).toEqual(
      ended(0, /Your PostgreSQL shop\/patroni survive/),
    )

    const { items } = await cluster.core.listNamespacedSecret({ namespace })
    expect(items.map(({ metadata }) => metadata?.name)).toEqual(['patroni'])
    expect(filesWithPassword()).toEqual([])
  },
)
