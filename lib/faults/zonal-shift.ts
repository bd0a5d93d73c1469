import type { V1Node } from '@kubernetes/client-node'
import { InconclusiveError, UnmetNeedError } from '../base/model/errors.ts'
import type { UndoOf } from '../base/model/journal.ts'
import type { Refusal } from '../base/model/refusal.ts'
import type { Zone } from '../base/model/target.ts'
import { BUDGETS } from '../base/std/budgets.ts'
import { listOf } from '../base/std/list-of.ts'
import { until } from '../base/std/poll.ts'
import { type Aws, needAws } from '../cluster/aws/aws.ts'
import { isAwsError } from '../cluster/aws/ec2.ts'
import type { OwnShift } from '../cluster/aws/zonal-shifts.ts'
import type { Cluster } from '../cluster/kube/client/cluster.ts'
import { unlessForbidden } from '../cluster/kube/client/unless-forbidden.ts'
import { isMarked } from '../cluster/kube/cordon.ts'
import { hasTaint, instanceIdOf, readNodes } from '../cluster/kube/node-state.ts'
import { ZONE_ID_LABEL, ZONE_LABEL } from '../cluster/kube/volume-affinity.ts'
import { missingEndpoints, readSlices, servicesInZone } from '../cluster/kube/zone-endpoints.ts'
import { ZONAL_SHIFT_TAINT } from '../cluster/scheduling/taints.ts'
import { type Fault, type FaultEffect, type FaultPlan, type FaultView, newMark } from './fault.ts'
import { maxSecondsOf } from './node-programs.ts'
import { podSetOf } from './pod-set-of.ts'
import { deniedShift, judgeArc, judgeCordons, judgeShiftedCount } from './shift-refusals.ts'

export interface ShiftPlan extends FaultPlan {
  readonly clusterArn: string
  readonly zone: string
  /** `use1-az1` */
  readonly zoneId: string
  /** All nodes of the zone, also those out of scope. */
  readonly nodes: readonly string[]
  /** The namespace whose Services prove the shift. */
  readonly namespace: string
}

/**
 * Starts a zonal shift of AWS's Application Recovery Controller. EKS then cordons the zone's nodes, and
 * takes its pods out of all Services that have an endpoint elsewhere. The pods keep running.
 */
export const zonalShift: Fault<Pick<Zone, 'name'>, ShiftPlan, FaultEffect & OwnShift> = {
  name: 'zonal-shift',
  does: "starts a zonal shift of the whole cluster: all of a zone's nodes are cordoned, and their pods leave the Services of all namespaces",
  hits: 'zones',
  reach: 'cluster',
  sparesOthers: true,
  needs: ['ec2'],
  calls: [
    ['arc-zonal-shift', 'StartZonalShift', 'cluster'],
    ['arc-zonal-shift', 'CancelZonalShift', 'made'],
  ],
  closesNodesBy: 'cordon',
  trial: ({ zones: [zone] }) => zone,
  hint: 'EKS polls for shifts, and may miss one that follows another operation within a minute.',
  plan: async (view, { name: zone }) => {
    const aws = needAws(view, 'zonal-shift')
    const { clusterArn } = aws
    if (clusterArn === undefined) throw new UnmetNeedError('needs an EKS cluster')
    const { namespace } = podSetOf(view)
    if (!(await unlessForbidden(readSlices(view.cluster, namespace)))) {
      throw new UnmetNeedError(`needs the permission to list endpointslices in ${namespace}`)
    }
    const found = await shiftableNodes(view, clusterArn, zone)
    const zoneId = await zoneIdOf(aws, zone, found)
    const nodes = found.flatMap(({ metadata }) => metadata?.name ?? [])
    const subject = `zone/${zone}`
    return {
      subject,
      text: `Shift the whole cluster away from zone ${zone} (${zoneId}).`,
      touches: [subject, ...nodes.map((node) => `node/${node}`)],
      clusterArn,
      zone,
      zoneId,
      nodes,
      namespace,
    }
  },
  inject: async (context, { clusterArn, zone, zoneId }) => {
    const arc = await needAws(context, 'zonal-shift').zonalShifts()
    const shift: OwnShift = { clusterArn, comment: `zonefall ${newMark(context)}` }
    // A hold begins only when EKS has followed.
    const holdMs = (context.holdMs ?? 0) + BUDGETS.zonalShiftSeen
    const minutes = Math.ceil(maxSecondsOf({ ...context, holdMs }) / 60)
    // The guards may have waited for minutes since the plan.
    await shiftableNodes(context, clusterArn, zone)
    try {
      const { id } = await context.log.change(
        {
          action: `shift the cluster away from zone ${zone}`,
          undo: { kind: 'cancel-zonal-shift', ...shift, zone },
        },
        () => arc.start(shift, zoneId, minutes),
      )
      return { changes: [id], ...shift }
    } catch (error) {
      throw isAwsError(error, 'AccessDeniedException')
        ? errorOf(deniedShift('StartZonalShift'))
        : error
    }
  },
  observe: async ({ cluster }, plan) => {
    const { zone, nodes, namespace } = plan
    await until(
      { what: `EKS to shift away from zone ${zone}`, budget: 'zonalShiftSeen', intervalMs: 1000 },
      async () => (await whyNotShifted(cluster, plan)) ?? true,
    )
    const { onlyThere } = servicesInZone(await readSlices(cluster, namespace), zone)
    const except =
      onlyThere.length === 0 ? '' : `, except ${listOf(onlyThere)} with no endpoint elsewhere`
    return {
      text: `The nodes of zone ${zone} are cordoned, and no Service of ${namespace} leads there${except}.`,
      data: { nodes, servicesOnlyThere: onlyThere },
    }
  },
  endedEarly: async (context, plan, { clusterArn, comment }) => {
    const active =
      (await (await needAws(context, 'zonal-shift').zonalShifts()).list(clusterArn)) ?? []
    const other = active.find((one) => one.comment !== comment)
    if (other) return `The cluster has got another zonal shift, away from ${other.awayFrom}.`
    return active.length === 0
      ? 'The shift was cancelled, or has expired.'
      : whyNotShifted(context.cluster, plan)
  },
  recovered: async ({ cluster }, { zone, nodes, namespace }) => {
    const what = `zone ${zone} to be open, and its pods back in their Services`
    await until({ what, budget: 'zonalShiftEnded', intervalMs: 1000 }, async () => {
      const closed = (await readNodes(cluster, nodes))
        .filter((node) => node.spec?.unschedulable === true && !isMarked(node))
        .map(({ metadata }) => `${metadata?.name} is cordoned`)
      const [slices, services, pods] = await Promise.all([
        readSlices(cluster, namespace),
        cluster.core.listNamespacedService({ namespace }),
        cluster.core.listNamespacedPod({ namespace }),
      ])
      const there = pods.items.filter(({ spec }) => nodes.includes(spec?.nodeName ?? ''))
      const left = [...closed, ...missingEndpoints(slices, services.items, there)]
      return left.length === 0 || left
    })
  },
}

/** Cancels a run's shift, and waits until EKS has followed. Somebody else's shift stays, and so do its taints. */
export async function cancelZonalShift(
  { zone, ...shift }: UndoOf<'cancel-zonal-shift'>,
  tools: Pick<FaultView, 'cluster' | 'aws'> & { readonly signal: AbortSignal },
): Promise<void> {
  const { cluster, signal } = tools
  const arc = await needAws(tools, 'cancel-zonal-shift').zonalShifts()
  await arc.cancel(shift, signal)
  const what = `EKS to end the shift away from zone ${zone}`
  await until(
    { what, owner: 'undo', budget: 'zonalShiftEnded', intervalMs: 2000, signal },
    async () => {
      const tainted = (await nodesIn(cluster, zone)).filter((node) =>
        hasTaint(node, ZONAL_SHIFT_TAINT),
      )
      if (tainted.length === 0) return true
      const active = (await arc.list(shift.clusterArn)) ?? []
      return (
        active.some(({ comment }) => comment !== shift.comment) ||
        tainted.map(({ metadata }) => `${metadata?.name} has the taint ${ZONAL_SHIFT_TAINT}`)
      )
    },
  )
}

async function nodesIn({ core }: Cluster, zone: string): Promise<V1Node[]> {
  return (await core.listNode({ labelSelector: `${ZONE_LABEL}=${zone}` })).items
}

/** @throws InconclusiveError if the zone must not be shifted now */
async function shiftableNodes(
  view: FaultView,
  clusterArn: string,
  zone: string,
): Promise<V1Node[]> {
  const nodes = await nodesIn(view.cluster, zone)
  const [refusal] = [
    ...(await judgeArc(needAws(view, 'zonal-shift'), clusterArn)),
    ...judgeShiftedCount(nodes, view.scope),
    ...judgeCordons(nodes),
  ]
  if (refusal) throw errorOf(refusal)
  return nodes
}

function errorOf({ text, todo }: Refusal): InconclusiveError {
  return new InconclusiveError(text, { hint: todo })
}

/** ARC takes only a zone's id, because each account has its own names for the zones. */
async function zoneIdOf(aws: Aws, zone: string, nodes: readonly V1Node[]): Promise<string> {
  const ids = nodes.flatMap((node) => instanceIdOf(node) ?? [])
  const instances = ids.length === 0 ? [] : await (await aws.ec2()).listInstances(ids)
  const [id] = [
    ...instances.flatMap(({ Placement }) => Placement?.AvailabilityZoneId ?? []),
    ...nodes.flatMap(({ metadata }) => metadata?.labels?.[ZONE_ID_LABEL] ?? []),
  ]
  if (id === undefined) throw new InconclusiveError(`Zone ${zone} has no node that tells its id.`)
  return id
}

/** It doesn't ask for the taint, because EKS's guide promises only the cordon. */
async function whyNotShifted(
  cluster: Cluster,
  { zone, nodes, namespace }: ShiftPlan,
): Promise<string | undefined> {
  const open = (await readNodes(cluster, nodes)).find(({ spec }) => spec?.unschedulable !== true)
  if (open) return `Node ${open.metadata?.name} is not cordoned.`
  const [service] = servicesInZone(await readSlices(cluster, namespace), zone).spread
  return service === undefined ? undefined : `The Service ${service} leads into zone ${zone}.`
}
