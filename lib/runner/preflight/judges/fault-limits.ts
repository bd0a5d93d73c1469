import type { Nodegroup } from '@aws-sdk/client-eks'
import type { V1Deployment, V1Node } from '@kubernetes/client-node'
import type { AnyFault } from '../../../faults/fault.ts'
import { faultNamed } from '../../../faults/index.ts'
import { isMemberOf, isOfAutoMode, nodePoolOf } from '../../../cluster/kube/autoscalers.ts'
import { instanceIdOf } from '../../../cluster/kube/node-state.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import type { GrowingGroup, TargetDescription } from '../../../base/model/target.ts'
import { ownFile } from '../../../base/std/installation.ts'
import type { Consent } from '../consent.ts'
import type { InstanceFact } from '../../../cluster/targets/read-instances.ts'
import {
  groupsOf,
  isGroupLabel,
  isInAnyGroup,
  labelsAmong,
} from '../../../cluster/targets/scope.ts'

/** The faults that the nodes in scope rule out, and those that use privileged pods in place of EC2. */
export interface FaultLimits extends Pick<
  TargetDescription,
  'impossible' | 'forbiddenByAws' | 'freezesBecause' | 'cutsOffBecause'
> {
  /** Why a partition uses firewall rules on the nodes, and no network ACL. */
  readonly isolatesBecause?: string
}

/** Facts about the nodes in scope of an EKS cluster. */
export interface LimitFacts {
  readonly nodes: readonly V1Node[]
  readonly instances: readonly InstanceFact[]
  readonly nodeGroups: readonly Nodegroup[]
  readonly consent: Partial<Pick<Consent, 'eraseDisksOf' | 'freezeNodesOf' | 'faults'>>
  /** False if the run's user may not, which a termination on Auto Mode needs. */
  readonly mayDeleteNodes?: boolean
  /** False if the run's user may not create PersistentVolumes. */
  readonly mayMakeVolumes?: boolean
  /** The names and labels that put the nodes in scope. */
  readonly groups?: readonly string[]
  readonly growing?: readonly GrowingGroup[]
  /** Those of the whole cluster. */
  readonly deployments?: readonly V1Deployment[]
  /** Why their subnets must not be cut off. */
  readonly sharedSubnet: string | undefined
  /** Asks why the run can't have privileged pods. */
  readonly whyNoRootPods: () => Promise<string | undefined>
}

interface Obstacle {
  readonly rulesOut: (fault: AnyFault) => boolean
  readonly isOn: (node: V1Node) => boolean
  readonly why: (groups: string) => string
}

/** The default wait of node auto-repair for a node that is not Ready. A freeze ends before it. */
export const REPAIR_MINUTES = 30

interface Fallback {
  readonly what: string
  readonly field: 'freezesBecause' | 'cutsOffBecause' | 'isolatesBecause'
  /** Default: on all nodes. */
  readonly isFor?: (node: V1Node) => boolean
  readonly whyNot: (facts: LimitFacts) => Promise<string | undefined>
}

/** The other methods of a fault, the strongest first. */
const FALLBACKS: Partial<Record<FaultName, readonly Fallback[]>> = {
  'zone-outage': [
    { what: 'a freeze', field: 'freezesBecause', whyNot: whyNoFreeze },
    // AWS documents no other way to take a zone of Auto Mode away.
    {
      what: 'a cut of the network',
      field: 'cutsOffBecause',
      whyNot: whyNoCut,
      isFor: isOfAutoMode,
    },
  ],
  // The consent to a partition covers this method: it hits the same nodes, and restarts nothing.
  'zone-partition': [
    {
      what: 'a partition by iptables',
      field: 'isolatesBecause',
      whyNot: async (facts) =>
        whyNot(faultNamed('zone-partition', false), facts) ?? facts.whyNoRootPods(),
    },
  ],
}

/** Finds the faults that would not work on these nodes, or could not be undone. */
export async function faultLimits(
  faults: readonly FaultName[],
  facts: LimitFacts,
): Promise<FaultLimits> {
  const impossible: Record<string, string> = {}
  const fallbacks: Partial<Record<Fallback['field'], string>> = {}
  for (const name of faults) {
    const fault = faultNamed(name)
    const why =
      whyNot(fault, facts) ?? (fault.needsRootPods ? await facts.whyNoRootPods() : undefined)
    if (why === undefined) continue
    const { field, because } = await chooseFallback(name, why, facts)
    if (field === undefined) impossible[name] = because
    else fallbacks[field] = because
  }
  const forbiddenByAws = facts.nodes.some(isOfAutoMode)
    ? faults.filter((name) => isForbiddenOnAutoMode(faultNamed(name)))
    : []
  return {
    ...(Object.keys(impossible).length === 0 ? {} : { impossible }),
    ...(forbiddenByAws.length > 0 && { forbiddenByAws }),
    ...fallbacks,
  }
}

/** The first other method that is possible, if one is, and what rules out those before it. */
async function chooseFallback(
  name: FaultName,
  why: string,
  facts: LimitFacts,
): Promise<{ readonly field?: Fallback['field']; readonly because: string }> {
  let because = why
  for (const { what, field, isFor, ...fallback } of FALLBACKS[name] ?? []) {
    if (isFor && !facts.nodes.some(isFor)) continue
    const obstacle = await fallback.whyNot(facts)
    if (obstacle === undefined) return { field, because }
    if (obstacle !== why) because += `, and ${what} is ruled out because ${obstacle}`
  }
  return { because }
}

/** Scenarios that need a network ACL are skipped where a partition can't use one. */
export function withLimits(
  target: TargetDescription,
  { isolatesBecause, ...limits }: FaultLimits,
): TargetDescription {
  if (isolatesBecause === undefined) return { ...target, ...limits }
  return {
    ...target,
    ...limits,
    capabilities: target.capabilities.filter((one) => one !== 'nacl'),
    missing: { ...target.missing, nacl: isolatesBecause },
  }
}

/** The limits for people; one sentence for each reason. */
export function limitsInWords({
  impossible = {},
  freezesBecause,
  cutsOffBecause,
  isolatesBecause,
}: FaultLimits): string[] {
  const byReason = Map.groupBy(Object.keys(impossible), (fault) => impossible[fault])
  return [
    ...[...byReason].map(([why, all]) => `Scenarios with ${all.join(', ')} are skipped: ${why}.`),
    ...(freezesBecause === undefined
      ? []
      : [`A zone outage is a freeze, not a power cut: ${freezesBecause}.`]),
    ...(cutsOffBecause === undefined
      ? []
      : [`A zone outage only cuts the zone's network: ${cutsOffBecause}.`]),
    ...(isolatesBecause === undefined
      ? []
      : [`A partition uses iptables on the nodes, not a network ACL: ${isolatesBecause}.`]),
  ]
}

function whyNot(fault: AnyFault, facts: LimitFacts): string | undefined {
  for (const { rulesOut, isOn, why } of obstaclesOf(facts)) {
    const nodes = facts.nodes.filter(isOn)
    if (nodes.length > 0 && rulesOut(fault)) return why(groupNames(nodes, facts))
  }
  return fault.needs.includes('nacl') ? facts.sharedSubnet : undefined
}

async function whyNoFreeze(facts: LimitFacts): Promise<string | undefined> {
  const unsafe = whyNot(faultNamed('zone-outage', false), facts)
  if (unsafe !== undefined) return unsafe
  const { freezeNodesOf: allowed = [] } = facts.consent
  const others = facts.nodes.filter((node) => !isInGroups(node, allowed, facts))
  return others.length === 0
    ? facts.whyNoRootPods()
    : `"freezeNodesOf" in the consent does not name ${groupNames(others, facts)}`
}

async function whyNoCut(facts: LimitFacts): Promise<string | undefined> {
  const isAllowed = facts.consent.faults?.includes('zone-partition')
  return isAllowed
    ? whyNot(faultNamed('zone-partition'), facts)
    : 'the consent or the settings do not allow zone-partition'
}

/** Source: EKS user guide, "Learn about Amazon EKS Auto Mode Managed instances". */
function isForbiddenOnAutoMode(fault: AnyFault): boolean {
  return (
    stops(fault) || calls(fault, 'RebootInstances') || fault.calls.some(([api]) => api === 'fis')
  )
}

function obstaclesOf(facts: LimitFacts): Obstacle[] {
  const { instances, nodeGroups, consent, growing = [], deployments = [] } = facts
  const mayGrow = facts.nodes.some((node) => growing.some((group) => isMemberOf(group, node)))
  const hasHandler = deployments.some((one) => drainsStoppedNodes(one))
  const instanceOf = (node: V1Node): InstanceFact | undefined =>
    instances.find(({ id }) => id === instanceIdOf(node))
  const early = nodeGroups.filter(repairsEarly).flatMap(({ nodegroupName }) => nodegroupName ?? [])
  return [
    {
      rulesOut: isForbiddenOnAutoMode,
      isOn: isOfAutoMode,
      why: (groups) =>
        `AWS lets nobody stop or reboot the instances of ${groups}, or pause their volumes`,
    },
    {
      rulesOut: (fault) => calls(fault, 'TerminateInstances') && facts.mayDeleteNodes === false,
      isOn: isOfAutoMode,
      why: (groups) =>
        `the run may not delete a node of ${groups}, which the RBAC of init allows for Auto Mode`,
    },
    {
      rulesOut: makesVolumes,
      isOn: isOfAutoMode,
      why: (groups) => `zonefall can't make volumes for the storage driver of ${groups}`,
    },
    {
      rulesOut: (fault) => makesVolumes(fault) && facts.mayMakeVolumes === false,
      isOn: () => true,
      why: () => 'the run may not create volumes, which the roles that init writes now allow',
    },
    {
      // It reacts to the stop itself, and to a status check of EC2 that fails for two minutes.
      rulesOut: (fault) => stops(fault) || calls(fault, 'RebootInstances'),
      isOn: (node) => nodePoolOf(node) !== undefined,
      why: (groups) => `Karpenter replaces an instance of ${groups} that goes down`,
    },
    {
      // If only some groups may grow, the fault itself checks its node.
      rulesOut: (fault) => calls(fault, 'TerminateInstances') && !mayGrow,
      isOn: (node) => nodePoolOf(node) !== undefined,
      why: (groups) =>
        `the run may not ask Karpenter for a replacement: that needs its own deployment, ${groups} under "addNodesTo" in the consent, and the permission to list NodePools`,
    },
    {
      rulesOut: stops,
      isOn: () => hasHandler,
      why: (groups) =>
        `aws-node-termination-handler drains a stopped node of ${groups}, and leaves it cordoned`,
    },
    {
      rulesOut: stops,
      isOn: (node) => instanceOf(node)?.isSpot === true,
      why: (groups) => `EC2 can't stop the Spot instances of ${groups}`,
    },
    {
      rulesOut: stops,
      isOn: (node) => instanceOf(node)?.losesAddressAtStop === true,
      why: (groups) =>
        `a stopped node of ${groups} would lose its public address for good, as ${ownFile('docs/guides/your-eks-cluster.md')} explains`,
    },
    {
      rulesOut: (fault) => stops(fault) || calls(fault, 'TerminateInstances'),
      isOn: (node) =>
        instanceOf(node)?.hasInstanceStore === true &&
        !isInGroups(node, consent.eraseDisksOf ?? [], facts),
      why: (groups) =>
        `EC2 would erase the local disks of ${groups}, which "eraseDisksOf" in the consent does not name`,
    },
    {
      rulesOut: (fault) => calls(fault, 'TerminateInstances'),
      // A NodePool may grow only if its own labels put it in scope.
      isOn: (node) => nodePoolOf(node) === undefined && mayBeLabelledByHand(node, facts),
      why: (groups) =>
        `a new node of ${groups} may lack the label that puts it in scope, because its node group doesn't set it`,
    },
    {
      rulesOut: (fault) => fault.closesNodesBy === 'taint' && !calls(fault, 'TerminateInstances'),
      isOn: (node) => isInGroups(node, early, facts),
      why: (groups) =>
        `node auto-repair replaces a lost node of ${groups} in less than ${REPAIR_MINUTES} minutes`,
    },
  ]
}

/** The run's pods need the label of the scope, so they could not move to a replacement without it. */
function mayBeLabelledByHand(node: V1Node, { groups = [], nodeGroups }: LimitFacts): boolean {
  const own = groupsOf(node)
  const { labels = {} } = nodeGroups.find((one) => own.includes(one.nodegroupName ?? '')) ?? {}
  return labelsAmong(groups).some(
    ({ key, value }) =>
      node.metadata?.labels?.[key] === value && labels[key] !== value && !isGroupLabel(key),
  )
}

/** Only in its queue mode does the handler hear of stopped instances. A value from a ConfigMap may turn it on. */
function drainsStoppedNodes({ spec }: V1Deployment): boolean {
  const variables = (spec?.template.spec?.containers ?? []).flatMap(({ env = [] }) => env)
  return (
    spec?.replicas !== 0 &&
    variables.some(
      ({ name, value }) =>
        name === 'ENABLE_SQS_TERMINATION_DRAINING' && value?.toLowerCase() !== 'false',
    )
  )
}

function calls(fault: AnyFault, ...names: readonly string[]): boolean {
  return fault.calls.some(([, call, on]) => names.includes(call) && on === 'instances')
}

function makesVolumes(fault: AnyFault): boolean {
  return fault.calls.some(([, call]) => call === 'CreateVolume')
}

/** Whether a fault stops an instance, or needs a stopped one. */
function stops(fault: AnyFault): boolean {
  return calls(fault, 'StopInstances') || fault.name === 'out-of-service'
}

function repairsEarly({ nodeRepairConfig }: Nodegroup): boolean {
  const { enabled = false, nodeRepairConfigOverrides: overrides = [] } = nodeRepairConfig ?? {}
  return (
    enabled &&
    overrides.some(
      ({ nodeMonitoringCondition, repairAction, minRepairWaitTimeMins = REPAIR_MINUTES }) =>
        // No fault touches GPUs.
        nodeMonitoringCondition !== 'AcceleratedHardwareReady' &&
        repairAction !== 'NoAction' &&
        minRepairWaitTimeMins < REPAIR_MINUTES,
    )
  )
}

function isInGroups(node: V1Node, groups: readonly string[], { instances }: LimitFacts): boolean {
  return groups.includes('*') || isInAnyGroup(node, groups, instances)
}

function groupNames(nodes: readonly V1Node[], { instances }: LimitFacts): string {
  const names = nodes.map((node) => groupsOf(node, instances)[0] ?? 'nodes without a group')
  return [...new Set(names)].join(', ')
}
