import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { cause } from '../../lib/faults/active-fault.ts'
import type { FaultContext } from '../../lib/faults/fault.ts'
import { faultNamed } from '../../lib/faults/index.ts'
import { isolate, isolatedZone } from '../../lib/faults/isolated-nodes.ts'
import { awaitNodesLost } from '../../lib/faults/stopped-instances.ts'
import { execInPod } from '../../lib/cluster/kube/streams/exec.ts'
import { awaitNodesUsable } from '../../lib/cluster/kube/node-state.ts'
import { UNREACHABLE_TAINT } from '../../lib/cluster/kube/node-taints.ts'
import { isPodReady } from '../../lib/cluster/kube/pod-state.ts'
import { rootPod } from '../../lib/cluster/manifests/root-pod.ts'
import type { Zone } from '../../lib/base/model/target.ts'
import { until } from '../../lib/base/std/poll.ts'
import { type BenchRun, FaultBench } from '../benches/fault-bench.ts'
import { CONTAINERS, deployProbeSet, NAMESPACE, probeSetReady } from '../benches/probe-set.ts'
import { nodesOf, podIn } from '../benches/probe-zones.ts'

/** Tests the zone partition without EC2. */
let bench: FaultBench
let a: Zone, b: Zone, c: Zone
/** The namespace of a pod that is root on the node of zone a. */
const ROOT = { namespace: 'kube-system', name: 'root' }

beforeAll(async () => {
  bench = await FaultBench.start('isolated-test')
  const [one, two, three] = await bench.zones()
  if (!one || !two || !three) throw new Error('needs a lab of three zones')
  ;[a, b, c] = [one, two, three]
  const { core } = bench.cluster
  const body = rootPod(ROOT, { command: ['sleep', 'infinity'] }, { nodeName: nodeOf(a) })
  await core.createNamespacedPod({ ...ROOT, body })
  await deployProbeSet(bench.cluster)
  await until(
    { what: 'the root pod', budget: 'podReady' },
    async () => isPodReady(await core.readNamespacedPod(ROOT)) || 'not Ready',
  )
})
afterEach(async () => {
  await bench.heal()
  await probeSetReady(bench.cluster)
})
afterAll(() => bench[Symbol.asyncDispose]())

const nodeOf = ({ nodes }: Zone): string => nodes[0]?.name ?? ''
const withoutEc2 = ({ context }: BenchRun): FaultContext => ({
  ...context,
  aws: undefined,
  capacity: undefined,
})

async function podOf(zone: Zone) {
  const name = await podIn({ cluster: bench.cluster, namespace: NAMESPACE }, zone)
  const { status, metadata } = await bench.cluster.core.readNamespacedPod({
    namespace: NAMESPACE,
    name,
  })
  return { name, ip: status?.podIP, uid: metadata?.uid, isEvicted: !!metadata?.deletionTimestamp }
}

async function inPod(pod: string, script: string): Promise<string> {
  const where = { namespace: NAMESPACE, pod, container: CONTAINERS.volume }
  return (await execInPod(bench.cluster, { ...where, command: ['bash', '-c', script] })).stdout
}

/** Runs a script on the node of zone a. */
async function onNode(script: string): Promise<string> {
  const command = ['chroot', '/proc/1/root', 'bash', '-c', script]
  const said = await execInPod(bench.cluster, {
    ...ROOT,
    pod: ROOT.name,
    container: 'root',
    command,
  })
  expect(said).toMatchObject({ exitCode: 0 })
  return said.stdout
}

test('pods that are cut off reach each other and nothing else, until another process cleans up', async () => {
  const run = await bench.run()
  const [inside, neighbour, outside] = [await podOf(a), await podOf(b), await podOf(c)]
  // 0: connected; 1: refused, so the pod was reached; 124: no answer.
  const dials = [`${neighbour.ip}/80`, `${outside.ip}/80`, '$KUBERNETES_SERVICE_HOST/443']
    .map((to) => `$(timeout 2 bash -c ": > /dev/tcp/${to}"; echo $?)`)
    .join(' ')
  await inPod(
    inside.name,
    `while :; do echo ${dials}; sleep 0.5; done > /data/dials 2> /dev/null < /dev/null &`,
  )
  // The lab has one node in each zone, so two zones stand for one with two nodes.
  const cut = await cause(isolatedZone, withoutEc2(run), { ...a, nodes: nodesOf(a, b).nodes })
  expect(cut.observation.data).toMatchObject({ lost: [nodeOf(a), nodeOf(b)], ready: [nodeOf(c)] })
  expect(await run.replayTwice()).toEqual([])
  await probeSetReady(bench.cluster)
  const seen = (await inPod(inside.name, 'cat /data/dials')).trim().split('\n')
  expect(seen[0]).toBe('1 1 0')
  expect(seen.filter((line) => line === '1 124 124').length).toBeGreaterThan(2)
  expect(await onNode('iptables-save')).not.toContain('ZONEFALL')
})

test('a node without iptables: the scenario is skipped', async () => {
  const run = await bench.run()
  await onNode('mv /usr/sbin/iptables-restore{,.away}')
  try {
    await expect(cause(isolatedZone, withoutEc2(run), a)).rejects.toMatchObject({
      name: 'UnmetNeedError',
      message: expect.stringMatching(/can't be cut off: it needs iptables-restore/),
    })
  } finally {
    await onNode('mv /usr/sbin/iptables-restore{.away,}')
  }
})

test('traffic of pods that goes around the rules is noticed', async () => {
  const run = await bench.run()
  const around = (how: string): string =>
    `for hook in FORWARD POSTROUTING; do iptables -t mangle ${how} $hook -s 10.1.0.0/16 -d 10.1.0.0/16 -j ACCEPT; done`
  await onceCutOff(around('-I'))
  await expect(cause(isolatedZone, withoutEc2(run), a)).rejects.toThrow(/its pods still answer/)
  await bench.heal()
  await onNode(around('-D'))
})

async function onceCutOff(script: string): Promise<void> {
  await onNode(
    `(until iptables-save | grep 'ZONEFALL.*DROP'; do sleep 1; done; ${script}) &> /dev/null < /dev/null &`,
  )
}

test('nobody is left to heal: the nodes come back, also one whose program was killed', async () => {
  const { context } = await bench.run()
  const nodes = [nodeOf(a), nodeOf(b)]
  const pods = nodes.map((node, index) => ({ node, pod: `zonefall-isolate-${index}` }))
  // The chains are named after the program's process.
  await onceCutOff(`kill -9 $(iptables-save | sed -n 's/^:ZONEFALL-\\([0-9]*\\)-IN .*/\\1/p')`)
  await isolate(context, pods, 30)
  await awaitNodesLost(context, nodes, UNREACHABLE_TAINT)
  await awaitNodesUsable(bench.cluster, nodes)
  expect(await onNode('iptables-save')).toContain('ZONEFALL')
  for (const { pod: name } of pods) {
    await bench.cluster.core.deleteNamespacedPod({
      namespace: NAMESPACE,
      name,
      gracePeriodSeconds: 0,
    })
  }
})

/** Longer than the eviction of pods, and the six minutes after which volumes are detached by force. */
const HELD_MS = 8 * 60_000

test('a partition and a freeze heal after eight minutes', { timeout: 2 * HELD_MS }, async () => {
  const run = await bench.run()
  const faults = [
    await cause(faultNamed('zone-partition', false), withoutEc2(run), b),
    await cause(faultNamed('zone-outage', false), withoutEc2(run), nodesOf(c)),
  ]
  await sleep(HELD_MS)
  expect([await podOf(b), await podOf(c)]).toMatchObject([{ isEvicted: true }, { isEvicted: true }])
  for (const fault of faults) await fault.heal()
  await probeSetReady(bench.cluster)
  expect(await run.leaks()).toEqual([])
})
