import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { isPodReady } from '../../lib/cluster/kube/pod-state.ts'
import { execInPod } from '../../lib/cluster/kube/streams/exec.ts'
import { readManifests, shippedManifests } from '../../lib/runner/project/manifests.ts'
import { labTarget } from '../../lib/cluster/targets/lab.ts'

/** `shop/valkey` would lose its keys in an outage. `safe/valkey` has Sentinel and persistence. */
const name = `${process.env['ZONEFALL_LAB'] ?? 'test'}-loss`
const cwd = mkdtempSync(join(tmpdir(), 'zonefall-losses-'))
const stack = new AsyncDisposableStack()
const PATIENT = { timeout: 240_000, interval: 1000 }
const PODS = ['valkey-0', 'valkey-1', 'valkey-2']
let cluster: Cluster
let zone = ''

function zonefall(command: string): Promise<{ code: unknown; output: string }> {
  const args = [join(import.meta.dirname, '../../lib/cli/bin.js'), ...command.split(' ')]
  const options = { cwd, env: { ...process.env, ZONEFALL_LAB: name }, timeout: 480_000 }
  return new Promise((resolve) => {
    execFile(process.execPath, args, options, (error, stdout, stderr) => {
      const output = (stderr + stdout).replaceAll(/\s+/g, ' ')
      console.log(`zonefall ${command}\n${stderr}${stdout}`)
      resolve({ code: error ? error.code : 0, output })
    })
  })
}

const ended = (code: number, pattern: RegExp) => ({ code, output: expect.stringMatching(pattern) })

async function cli(namespace: string, pod: string, ...words: string[]): Promise<string> {
  const command = ['valkey-cli', ...words]
  return (await execInPod(cluster, { namespace, pod, container: 'valkey', command })).stdout.trim()
}

const keyCounts = () => Promise.all(PODS.map((pod) => cli('shop', pod, 'DBSIZE')))

async function podsIn(namespace: string) {
  return (await cluster.core.listNamespacedPod({ namespace })).items
}

async function deploy(namespace: string, path: string): Promise<void> {
  await cluster.core.createNamespace({ body: { metadata: { name: namespace } } })
  for (const { object } of await readManifests(path)) {
    const place = object.kind === 'StorageClass' ? {} : { namespace }
    await cluster.objects.create({ ...object, metadata: Object.assign(place, object.metadata) })
  }
}

async function awaitReady(namespace: string): Promise<void> {
  const ready = async () => (await podsIn(namespace)).filter((pod) => isPodReady(pod))
  await vi.waitUntil(async () => (await ready()).length === 3, PATIENT)
}

beforeAll(async () => {
  stack.defer(() => rmSync(cwd, { recursive: true }))
  const images = ['valkey']
  const target = labTarget({ name, images, namespace: 'default', keep: false, timers: 'short' })
  const lab = await target.start({ onStep: () => undefined, signal: new AbortController().signal })
  stack.defer(() => lab.stop())
  cluster = await Cluster.connect(lab.description)
  zone = lab.description.zones[0]?.name ?? ''
  await deploy('safe', shippedManifests('valkey'))
  await deploy('shop', join(import.meta.dirname, 'existing-losses.yaml'))
  await Promise.all([awaitReady('safe'), awaitReady('shop')])
  await cli('shop', 'valkey-0', 'EVAL', "for i=1,1000 do redis.call('SET','order:'..i,i) end", '0')
  await vi.waitUntil(async () => (await keyCounts()).every((count) => count === '1000'), PATIENT)
})
afterAll(() => stack.disposeAsync())

test.for(['plan', 'doctor', 'run'])('%s refuses a database that would be wiped', async (verb) => {
  const result = await zonefall(`${verb} --existing shop/valkey`)
  expect(result).toEqual(ended(3, /valkey-0, valkey-1, valkey-2: Both snapshots and the append/))
  expect(result.output).toContain(". valkey-2: The data in /tmp is on the container's own file")
  expect(result.output).toContain('=shop/valkey:no-persistence,shop/valkey:no-volume')
  expect(await keyCounts()).toEqual(['1000', '1000', '1000'])
})

test.for(['plan --existing safe/valkey', `run -f ${shippedManifests('valkey')}`])(
  '%s refuses to wipe the database beside it',
  async (command) => {
    expect(await zonefall(command)).toEqual(ended(3, /same nodes.*shop\/valkey:no-persistence/))
    expect(await keyCounts()).toEqual(['1000', '1000', '1000'])
  },
)

test('a consent on the lab accepts the losses', async () => {
  await cluster.core.createNamespace({ body: { metadata: { name: 'zonefall' } } })
  const data = { acceptedLosses: 'shop/valkey:no-persistence,shop/valkey:no-volume' }
  const body = { metadata: { name: 'consent' }, data }
  await cluster.core.createNamespacedConfigMap({ namespace: 'zonefall', body })
  expect(await zonefall('plan --existing shop/valkey')).toEqual(ended(0, /consent accepts this/))
})

test('persistence that is turned off during a run stops it before the fault', async () => {
  const running = zonefall(`run --existing safe/valkey --zone ${zone}`)
  // The clients start only after the preflight checks.
  await expect.poll(async () => (await podsIn('safe')).length, PATIENT).toBeGreaterThan(3)
  await cli('safe', 'valkey-1', 'CONFIG', 'SET', 'appendonly', 'no', 'save', '')
  const result = await running
  await cli('safe', 'valkey-1', 'CONFIG', 'SET', 'appendonly', 'yes')
  expect(result).toEqual(ended(2, /valkey-1: Both snapshots and the append-only file are off/))
  const containers = (await podsIn('shop')).flatMap(({ status }) => status?.containerStatuses ?? [])
  expect(containers.map(({ restartCount }) => restartCount)).toEqual([0, 0, 0])
  expect(await keyCounts()).toEqual(['1000', '1000', '1000'])
})

test('a database with persistence is tested', async () => {
  const { output } = await zonefall(
    `run --existing safe/valkey --quick --zone ${zone} each-zone/outage`,
  )
  expect(output).toContain(
    'The servers of safe/valkey are back. zonefall checks only its test data',
  )
})
