import type { V1Pod } from '@kubernetes/client-node'
import { needAws } from '../cluster/aws/aws.ts'
import type { Ec2 } from '../cluster/aws/ec2.ts'
import { awaitStates, readStates, type StopMode, stopInstances } from '../cluster/aws/instances.ts'
import { hasAutomaticAddress, losesAddressAtStop } from '../cluster/aws/public-address.ts'
import { hasTaint, isNodeReady, readNodes, SHUTDOWN_TAINT } from '../cluster/kube/node-state.ts'
import { InconclusiveError } from '../base/model/errors.ts'
import { ownFile } from '../base/std/installation.ts'
import { until } from '../base/std/poll.ts'
import type { Fault, FaultContext, FaultEffect, Observation } from './fault.ts'
import {
  type GroupToHold,
  groupsToHold,
  type InstancePlan,
  type InstanceParams,
  podsOn,
  suspendGroups,
} from './instance-plan.ts'
import { keptPodsBack } from './kept-pods.ts'
import { setTimer, TIMER_CALLS, type TimerStep } from './timer.ts'
import { cameBackEarly } from './ended-early.ts'

/**
 * The common part of all faults that stop instances. Each fault adds how it stops them, and which.
 */
export const STOPPED = {
  hits: 'nodes',
  needs: ['ec2'],
  calls: [
    ['autoscaling', 'SuspendProcesses', 'groups'],
    ['autoscaling', 'ResumeProcesses', 'groups'],
    ['autoscaling', 'SetInstanceHealth', 'instances'],
    ['ec2', 'StopInstances', 'instances'],
    ['ec2', 'StartInstances', 'instances'],
    ...TIMER_CALLS,
  ],
  closesNodesBy: 'taint',
  trial: ({ zones: [zone], nodesOf }) => nodesOf(zone),
  observe: observeStopped,
  endedEarly: startedEarly,
  // Their undo has waited for the nodes.
  recovered: (context, { pods }) => keptPodsBack(context, pods),
} satisfies Partial<Fault<InstanceParams, InstancePlan>>

/**
 * Stops the plan's instances with one call, after their groups were told not to replace them.
 *
 * @throws InconclusiveError if one of them would lose its public address for good
 */
export async function injectStop(
  context: FaultContext,
  { instances, subject }: InstancePlan,
  mode: StopMode,
): Promise<FaultEffect> {
  const ec2 = await needAws(context, mode).ec2()
  const ids = instances.map((item) => item.id)
  await checkAddresses(ec2, ids)
  const groups = await groupsToHold(context, instances)
  const timer = await setTimer(context, mode, [
    ...instances.flatMap((item) => startSteps(item.id)),
    ...groups.flatMap((group) => resumeSteps(context, group)),
  ])
  const suspended = await suspendGroups(context, groups)
  // The calls above can take a while, and the VPC CNI attaches interfaces at any time.
  const hadPublicAddress = await checkAddresses(ec2, ids)
  const { id } = await context.log.change(
    {
      action: `${mode === 'power-cut' ? 'cut the power of' : 'stop'} ${ids.join(', ')} (${subject})`,
      undo: {
        kind: 'start-instances',
        instances: instances.map((item) => ({ id: item.id, node: item.node })),
        hadPublicAddress,
      },
    },
    () => stopInstances(ec2, ids, mode),
  )
  return { changes: [...timer, ...suspended, id] }
}

/**
 * Checks that the instances will have public addresses again, if they have them now.
 *
 * @returns the ids of those whose address the stop releases
 */
async function checkAddresses(ec2: Ec2, ids: readonly string[]): Promise<string[]> {
  const found = await ec2.listInstances(ids)
  const losing = found.filter(losesAddressAtStop).map(({ InstanceId }) => InstanceId)
  if (losing.length > 0) {
    throw new InconclusiveError(
      `Nothing was stopped, because ${losing.join(', ')} would not get a public address again.`,
      {
        hint: `EC2 gives none to an instance with a second network interface. ${ownFile('docs/guides/your-eks-cluster.md')} says how to keep nodes at one.`,
      },
    )
  }
  return found.filter(hasAutomaticAddress).flatMap(({ InstanceId }) => InstanceId ?? [])
}

/** Each call comes within its minute, so this leaves a minute or more until the groups resume. */
const START_AGAIN_AFTER_MS = 3 * 60_000

/**
 * EC2 refuses a whole call if one of its instances is gone or still stopping, and AWS doesn't repeat
 * a call after such an error. So each instance has two calls of its own.
 */
function startSteps(id: string): TimerStep[] {
  const start = { call: 'ec2:startInstances', input: { InstanceIds: [id] } } as const
  return [
    { ...start, does: `start ${id}` },
    { ...start, does: `try again to start ${id}`, afterMs: START_AGAIN_AFTER_MS },
  ]
}

/** Groups resume later than the instances start, because they replace members that don't run. */
const RESUME_AFTER_MS = 5 * 60_000

function resumeSteps({ log }: FaultContext, { group, processes }: GroupToHold): TimerStep[] {
  // Another fault may have suspended more. The last timer has to resume everything.
  const shared = log
    .pending()
    .flatMap(({ undo }) =>
      undo.kind === 'resume-processes' && undo.group === group ? undo.processes : [],
    )
  const all = [...new Set([...processes, ...shared])]
  // An empty list would resume all processes.
  if (all.length === 0) return []
  return [
    {
      does: `resume ${all.join(', ')} of group ${group}`,
      call: 'autoscaling:resumeProcesses',
      input: { AutoScalingGroupName: group, ScalingProcesses: all },
      afterMs: RESUME_AFTER_MS,
    },
  ]
}

/**
 * Checks that instances are stopped and their nodes are lost. EC2 reports the first. The cluster
 * reports the second: NotReady, with the cloud controller's taint.
 *
 * @throws WaitTimeoutError if either doesn't happen
 */
async function observeStopped(
  context: FaultContext,
  { instances }: InstancePlan,
): Promise<Observation> {
  const ec2 = await needAws(context, 'stop-instance').ec2()
  const ids = instances.map(({ id }) => id)
  await awaitStates(ec2, ids, ['stopped'])
  const names = instances.map(({ node }) => node)
  await awaitNodesLost(context, names, SHUTDOWN_TAINT)
  return {
    text: `${names.join(', ')} stopped: NotReady, with the taint ${SHUTDOWN_TAINT}.`,
    data: {
      instances: await readStates(ec2, ids),
      pods: await lastReports(context, instances),
    },
  }
}

/** EC2 may still tell the state from before the stop, but then also the old `LaunchTime`. */
async function startedEarly(
  context: FaultContext,
  { instances }: InstancePlan,
): Promise<string | undefined> {
  const ec2 = await needAws(context, 'stop-instance').ec2()
  const found = await ec2.listInstances(instances.map(({ id }) => id))
  const started = instances.find(({ id, startedAtEpochMs = Infinity }) =>
    found.some((now) => now.InstanceId === id && Number(now.LaunchTime) > startedAtEpochMs),
  )
  if (started) return `Instance ${started.id} of node ${started.node} was started.`
  return cameBackEarly(
    context,
    instances.map(({ node }) => node),
  )
}

/** @throws WaitTimeoutError if not all nodes become NotReady with this taint */
export async function awaitNodesLost(
  context: FaultContext,
  names: readonly string[],
  taint: string,
): Promise<void> {
  await until(
    { what: `nodes ${names.join(', ')} to be NotReady and tainted`, budget: 'nodeLost' },
    async () => {
      const nodes = await readNodes(context.cluster, names)
      const left = nodes.flatMap((node) => {
        const missing = [
          ...(isNodeReady(node) ? ['still Ready'] : []),
          ...(hasTaint(node, taint) ? [] : [`no taint ${taint}`]),
        ]
        return missing.length === 0 ? [] : [`${node.metadata?.name}: ${missing.join(', ')}`]
      })
      return left.length === 0 || left.join('; ')
    },
  )
}

/** The kubelets' last reports about the run's pods on lost nodes. */
export async function lastReports(
  context: FaultContext,
  instances: readonly { readonly node: string }[],
): Promise<Readonly<Record<string, string>>> {
  const pods = await podsOn(context, instances)
  return Object.fromEntries(pods.map((pod) => [pod.metadata?.name ?? '?', lastReport(pod)]))
}

/**
 * The kubelet's last report about a pod. After a graceful end it shows terminated containers; after
 * a power cut it still shows running ones.
 */
function lastReport(pod: V1Pod): string {
  const states = (pod.status?.containerStatuses ?? []).map(({ name, state }) =>
    state?.terminated ? `${name} terminated (${state.terminated.exitCode})` : `${name} running`,
  )
  return [pod.status?.phase ?? '?', ...states].join(', ')
}
