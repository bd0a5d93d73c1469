/** What the tests do in the guest. Each step returns what it saw. */
import { readFile } from 'node:fs/promises'
import pRetry from 'p-retry'
import { cgroups } from '../../lab/machine/cgroups.ts'
import { labPaths } from '../../lab/std/paths.ts'
import { run } from '../../lab/std/run.ts'
import { loopsBelow, processesMentioning } from '../../lab/testing/host-state.ts'
import { FaultBench } from '../../test/benches/fault-bench.ts'
import { CONTAINERS, deployProbeSet, NAMESPACE } from '../../test/benches/probe-set.ts'
import { nodesOf, podIn } from '../../test/benches/probe-zones.ts'
import { cause } from '../../lib/faults/active-fault.ts'
import type { FaultContext } from '../../lib/faults/fault.ts'
import { frozenZone } from '../../lib/faults/frozen-nodes.ts'
import { FAULTS } from '../../lib/faults/index.ts'
import { execInPod } from '../../lib/cluster/kube/streams/exec.ts'
import type { Zone } from '../../lib/base/model/target.ts'
import type { Seen } from './user-steps.ts'

export * from './user-steps.ts'

const LAB = labPaths('in-guest')
const AT_QUORUM = `CONSISTENCY QUORUM;
  CREATE KEYSPACE shop WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1};
  CREATE TABLE shop.orders (id int PRIMARY KEY, item text);
  INSERT INTO shop.orders (id, item) VALUES (1, 'teapot');
  SELECT item FROM shop.orders`
let bench: FaultBench
let context: FaultContext

export async function labUp(): Seen {
  bench = await FaultBench.start(LAB.name)
  return {
    machine: await run`uname -m`,
    cgroups: await run`findmnt --noheadings --raw --types cgroup,cgroup2 --output FSTYPE,OPTIONS`,
    zones: (await bench.zones()).map(({ name }) => name),
    machines: (await cgroups.named(LAB.cgroupPrefix)).length,
  }
}

export async function deploy(): Seen {
  // systemd sets the controllers of the root again when it reloads.
  await run`systemctl daemon-reload`
  await deployProbeSet(bench.cluster)
  context = (await bench.run()).context
  const inEach = (script: string): Promise<string[]> =>
    Promise.all([0, 1, 2].map(async (index) => inPod((await place(index)).pod, script)))
  return {
    controllers: await inEach('cat /sys/fs/cgroup/cgroup.controllers'),
    resolved: await inEach('getent ahostsv4 kubernetes.default.svc.cluster.local. | head -1'),
  }
}

export async function stallVolume(): Seen {
  const { pod } = await place(2)
  await inPod(pod, 'dd if=/dev/zero of=/data/block bs=4k count=1 conv=fsync')
  const stall = await cause(FAULTS['stall-volume'], context, { pod })
  const requests = `
    request() { ("\${@:2}" && touch /tmp/done/$1) < /dev/null &> /dev/null & }
    mkdir /tmp/done
    request read dd if=/data/block of=/dev/null bs=4k iflag=direct
    request write dd if=/dev/zero of=/data/new bs=4k count=1 conv=fsync
    request elsewhere dd if=/dev/zero of=/tmp/new bs=4k count=1 conv=fsync
    sleep 3; echo $(ls /tmp/done)`
  const doneInStall = await inPod(pod, requests)
  await stall.heal()
  return { doneInStall, doneAfter: await inPod(pod, 'echo $(ls /tmp/done)') }
}

/** The fault measures its effect, and fails if no packet comes through. */
export async function delayZone(): Seen {
  const zones = await bench.zones()
  const params = { zone: (await place(0)).zone, zones, latencyMs: 200 }
  const delay = await cause(FAULTS['zone-delay'], context, params)
  await delay.heal()
  return { ...delay.observation.data }
}

export async function queryCassandra(): Seen {
  const where = { namespace: NAMESPACE, pod: 'cassandra', container: 'cassandra' }
  const env = [{ name: 'MAX_HEAP_SIZE', value: '512M' }]
  const containers = [{ name: where.container, image: 'cassandra:5.0', env }]
  const { core } = bench.cluster
  const body = { metadata: { name: where.pod }, spec: { containers } }
  await core.createNamespacedPod({ namespace: NAMESPACE, body })
  const inCassandra = async (...command: string[]): Promise<string> => {
    const { exitCode, stdout, stderr } = await execInPod(bench.cluster, { ...where, command })
    if (exitCode !== 0) throw new Error(`${command[0]} ended with ${exitCode}: ${stderr}`)
    return stdout
  }
  await pRetry(() => inCassandra('bash', '-c', ': < /dev/tcp/127.0.0.1/9042'), {
    retries: 60,
    factor: 1,
    minTimeout: 3000,
  })
  const answer = await inCassandra('cqlsh', '-e', AT_QUORUM)
  await core.deleteNamespacedPod({ namespace: NAMESPACE, name: where.pod, gracePeriodSeconds: 1 })
  return { answer }
}

export async function cutPower(): Seen {
  const { zone, pod } = await place(0)
  await inPod(pod, 'echo here > /data/synced; sync -f /data; echo here > /data/unsynced')
  const outage = await cause(FAULTS['power-cut'], context, nodesOf(zone))
  const inOutage = await probeStates()
  const machines = (await cgroups.named(LAB.cgroupPrefix)).length
  await outage.heal()
  return { inOutage, machines, kept: await inPod(pod, 'grep -l here /data/*synced') }
}

export async function freezeZone(): Seen {
  const { zone, pod } = await place(1)
  await inPod(pod, 'touch /data/mark /tmp/mark')
  const outage = await cause(frozenZone, context, nodesOf(zone))
  const inOutage = await probeStates()
  await outage.heal()
  return { inOutage, after: await probeStates(), kept: await inPod(pod, 'ls /{data,tmp}/mark') }
}

/** Leaves a write hanging first, which keeps its process from ending. */
export async function labDown(): Seen {
  await cause(FAULTS['stall-volume'], context, { pod: (await place(2)).pod })
  await bench[Symbol.asyncDispose]()
  return {
    cgroups: await cgroups.named(LAB.cgroupPrefix),
    loopDevices: await loopsBelow(LAB.root),
    processes: await processesMentioning(LAB.root),
  }
}

async function place(index: number): Promise<{ zone: Zone; pod: string }> {
  const zone = (await bench.zones())[index]
  if (!zone) throw new Error(`The lab has no zone ${index}.`)
  return { zone, pod: await podIn(context, zone) }
}

async function inPod(pod: string, script: string): Promise<string> {
  const where = { namespace: NAMESPACE, pod, container: CONTAINERS.volume }
  const { stdout } = await execInPod(bench.cluster, { ...where, command: ['bash', '-c', script] })
  return stdout.trim()
}

/** The states of the probes' processes, as the host's kernel has them: S sleeps, T is stopped. */
async function probeStates(): Promise<string[]> {
  const states: string[] = []
  for (const machine of await cgroups.named(LAB.cgroupPrefix)) {
    for (const pid of await cgroups.processesOf(`${machine}/kubepods`)) {
      const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '')
      const [, state] = /^Name:\tsleep$[^]*^State:\t(.)[^]*^NSpid:.*\t1$/m.exec(status) ?? []
      if (state !== undefined) states.push(state)
    }
  }
  return states.toSorted()
}
