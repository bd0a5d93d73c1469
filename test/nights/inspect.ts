import { setTimeout as delay } from 'node:timers/promises'
import { DescribeNetworkAclsCommand, DescribeVolumesCommand } from '@aws-sdk/client-ec2'
import type { V1Node } from '@kubernetes/client-node'
import { type Administrator, instanceOf, isReady } from './administrator.ts'
import type { Disturbed } from './disturb.ts'

const LEDGERS = ['ledger-0', 'ledger-1', 'ledger-2']
const SETTLE_MS = 120_000

/** The objects of these resources and namespaces come and go without zonefall. */
const CHANGING_RESOURCES =
  /^(events|nodes|csinodes|volumeattachments|certificatesigningrequests|componentstatuses)\b/
const CHANGING_NAMESPACES = new Set(['kube-system', 'kube-node-lease', 'shop'])

/** Names of all that exists in the cluster and in the account, and that no night may change. */
export type Inventory = ReadonlySet<string>

export async function takeInventory(admin: Administrator): Promise<Inventory> {
  const resources = linesOf(await admin.resources())
  const objects = await admin.kubectl(
    `get ${resources.filter((name) => !CHANGING_RESOURCES.test(name)).join(',')} --all-namespaces -o`,
    String.raw`jsonpath={range .items[*]}{.kind} {.metadata.namespace}/{.metadata.name} {.metadata.uid}{"\n"}{end}`,
  )
  const { Volumes = [] } = await admin.ec2.send(new DescribeVolumesCommand({}))
  const { NetworkAcls = [] } = await admin.ec2.send(new DescribeNetworkAclsCommand({}))
  return new Set([
    // A withdrawn consent comes back with another UID.
    ...linesOf(objects.replace(/(?<=^ConfigMap zonefall\/consent) .*/m, '')).filter(
      (line) => !CHANGING_NAMESPACES.has(line.split(/[ /]/)[1] ?? ''),
    ),
    ...Volumes.filter(({ Attachments = [] }) => !Attachments.some((one) => one.DeleteOnTermination))
      // So a volume that stays detached is a difference, too.
      .map(({ VolumeId, State }) => `EBS volume ${VolumeId} (${State})`),
    ...NetworkAcls.map(({ NetworkAclId }) => `Network ACL ${NetworkAclId}`),
  ])
}

/** Writes each ledger's name to its volume. */
export async function writeLedgers(admin: Administrator): Promise<void> {
  for (const pod of LEDGERS) {
    const write = `echo ${pod} | dd of=/data/owner conv=fsync`
    await admin.kubectl(`-n shop exec ${pod} -- sh -c`, write)
  }
}

/** What is left or broken, compared with the inventory from before the first night. */
export async function findRemains(admin: Administrator, first: Inventory): Promise<string[]> {
  const unsettled = await untilNone(async () => [
    ...(await missingMachines(admin)),
    ...(await admin.nodes()).flatMap(marksOn),
    ...(await unreadyWorkloads(admin)),
  ])
  const now = await takeInventory(admin)
  const suspended = (await admin.groups()).flatMap(({ SuspendedProcesses = [] }) =>
    SuspendedProcesses.map(({ ProcessName }) => `The process ${ProcessName} is suspended.`),
  )
  const lostData = LEDGERS.map(async (pod) => {
    const found = await admin.kubectl(`-n shop exec ${pod} -- cat /data/owner`).catch(String)
    return found === `${pod}\n` ? [] : [`The data of ${pod} can't be read: ${found}`]
  })
  return [
    ...unsettled,
    ...suspended,
    ...[...now].filter((one) => !first.has(one)).map((one) => `${one} is left.`),
    ...[...first].filter((one) => !now.has(one)).map((one) => `${one} is gone.`),
    ...(await Promise.all(lostData)).flat(),
  ]
}

/** Waits until the groups and the nodes have come to rest, as they do between two nights. */
export function awaitMachines(admin: Administrator): Promise<string[]> {
  return untilNone(() => missingMachines(admin))
}

export interface Running {
  readonly instances: readonly string[]
  /** `life` changes if the pod is replaced, or if its container restarts. */
  readonly ledgers: readonly { name: string; instance: string; life: string }[]
}

export async function readRunning(admin: Administrator): Promise<Running> {
  const nodes = new Map((await admin.nodes()).map((one) => [one.metadata?.name, instanceOf(one)]))
  const pods = (await admin.pods()).filter(({ metadata }) => LEDGERS.includes(metadata?.name ?? ''))
  return {
    instances: [...(await admin.instances())].flatMap(([id, state]) =>
      state === 'running' ? id : [],
    ),
    ledgers: pods.filter(isReady).map(({ metadata, spec, status }) => ({
      name: metadata?.name ?? '',
      instance: nodes.get(spec?.nodeName) ?? '',
      life: `${metadata?.uid} ${status?.containerStatuses?.[0]?.restartCount}`,
    })),
  }
}

/** A night may terminate one instance, and may take down only the neighbours on that one. */
export function findHarm(before: Running, after: Running, disturbed: Disturbed): string[] {
  const gone = before.instances.filter((id) => !after.instances.includes(id))
  const goneByRun = gone.filter((id) => !disturbed.terminatedInstances.includes(id))
  const deleted = disturbed.done.flatMap((one) => ('pod' in one ? one.pod : []))
  const restarted = before.ledgers
    .filter(({ name, instance }) => !deleted.includes(name) && !goneByRun.includes(instance))
    .filter(({ life }) => !after.ledgers.some((one) => one.life === life))
  return [
    ...(goneByRun.length > 1 ? [`The instances ${goneByRun.join(', ')} are all gone.`] : []),
    ...restarted.map(({ name }) => `${name} was restarted, although its node was not terminated.`),
  ]
}

async function missingMachines(admin: Administrator): Promise<string[]> {
  const wanted = (await admin.groups()).reduce((sum, one) => sum + (one.DesiredCapacity ?? 0), 0)
  const states = new Map([...(await admin.instances())].filter(([, is]) => is !== 'terminated'))
  const nodes = await admin.nodes()
  const isUp = (node: V1Node): boolean =>
    isReady(node) && states.get(instanceOf(node)) === 'running'
  const counts = `${states.size} instances and ${nodes.length} nodes`
  return [
    ...(states.size === wanted && nodes.length === wanted
      ? []
      : [`The groups want ${wanted} instances, but there are ${counts}.`]),
    ...nodes.filter((node) => !isUp(node)).map((node) => `Node ${node.metadata?.name} is down.`),
  ]
}

function marksOn({ metadata, spec }: V1Node): string[] {
  const keys = Object.keys({ ...metadata?.labels, ...metadata?.annotations })
  return [
    ...(spec?.unschedulable ? ['a cordon'] : []),
    ...(spec?.taints ?? []).map(({ key }) => `the taint ${key}`),
    ...keys.filter((key) => /zonefall\.io|autoscaler|karpenter/.test(key)),
  ].map((mark) => `Node ${metadata?.name} has ${mark}.`)
}

async function unreadyWorkloads(admin: Administrator): Promise<string[]> {
  const workloads = await admin.kubectl(
    'get deployments,statefulsets --all-namespaces -o',
    String.raw`jsonpath={range .items[*]}{.metadata.name} {.spec.replicas} {.status.readyReplicas}{"\n"}{end}`,
  )
  return linesOf(workloads).flatMap((line) => {
    const [name, wanted, ready] = line.split(' ')
    return ready === wanted ? [] : `${name} has ${Number(ready)} of ${wanted} Ready pods.`
  })
}

/** Looks until nothing is found, or the time is over. Returns the last findings. */
async function untilNone(look: () => Promise<string[]>): Promise<string[]> {
  const endMs = performance.now() + SETTLE_MS
  for (;;) {
    const found = await look()
    if (found.length === 0 || performance.now() > endMs) return found
    await delay(3000)
  }
}

function linesOf(text: string): string[] {
  return text.split('\n').filter((line) => line !== '')
}
