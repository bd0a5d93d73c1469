import type { V1Node } from '@kubernetes/client-node'
import type { Ec2 } from '../cluster/aws/ec2.ts'
import { readStates } from '../cluster/aws/instances.ts'
import { untilSettled } from '../cluster/aws/settled.ts'
import { changeTaints, hasTaint, instanceIdOf, isNodeReady } from '../cluster/kube/node-state.ts'
import { orAbsent } from '../cluster/kube/client/cluster.ts'
import { InconclusiveError, PreflightError } from '../base/model/errors.ts'
import { poll } from '../base/std/poll.ts'
import { type Fault, type FaultContext, type FaultPlan, newMark } from './fault.ts'
import { powerCut } from './power-cut.ts'

/** Kubernetes ignores the taint's value, so it serves as a mark. */
const OUT_OF_SERVICE_TAINT = {
  key: 'node.kubernetes.io/out-of-service',
  effect: 'NoExecute',
} as const

export interface OutOfServicePlan extends FaultPlan {
  readonly node: string
}

/**
 * Sets the taint that declares a node's power to be off for certain. Kubernetes then deletes the
 * node's pods and detaches its volumes, without the six minutes' wait for a force detach (KEP-2268,
 * "Non graceful node shutdown").
 */
export const outOfService: Fault<{ readonly node: string }, OutOfServicePlan> = {
  name: 'out-of-service',
  does: 'marks the node of an instance without power as out of service',
  hits: 'nodes',
  evicts: 'all',
  reach: 'node',
  needs: [],
  calls: [['kubernetes', 'patch nodes', 'nodes']],
  closesNodesBy: 'taint',
  trial: async ({ zones: [zone], nodesOf, first }) => {
    await first(powerCut, nodesOf(zone))
    return { node: zone.nodes[0]?.name ?? '' }
  },
  plan: async ({ cluster, aws }, { node }) => {
    const found = await orAbsent(cluster.core.readNode({ name: node }))
    if (!found) throw new InconclusiveError(`There is no node ${node}.`)
    if (isNodeReady(found)) {
      throw new PreflightError(
        `Node ${node} is Ready: its pods still run and must not be collected.`,
      )
    }
    if (hasTaint(found, OUT_OF_SERVICE_TAINT.key)) {
      throw new InconclusiveError(`Node ${node} is out of service already.`)
    }
    // Without EC2, the instance's state can't be checked.
    if (aws) await refuseUnlessStopped(await aws.ec2(), found)
    return {
      subject: `node/${node}`,
      text: `Take node ${node} out of service.`,
      touches: [`node/${node}`],
      node,
    }
  },
  inject: async (context, { node }) => ({ changes: [await taintOutOfService(context, node)] }),
  observe: async ({ cluster }, { node }) => {
    const attachmentsOf = async () =>
      (await cluster.storage.listVolumeAttachment()).items.filter(
        ({ spec }) => spec.nodeName === node,
      )
    const leaving = await poll(
      { what: `the volumes of node ${node} to be given up`, budget: 'volumeDetached' },
      async () => {
        const left = await attachmentsOf()
        const held = left.filter(({ metadata }) => metadata?.deletionTimestamp === undefined)
        return held.length === 0
          ? { done: true, value: left }
          : { done: false, seen: held.map(({ metadata }) => metadata?.name) }
      },
    )
    return {
      text: `Kubernetes has given up the volumes of node ${node} at once.`,
      // The CSI controller deletes them, and the fault may have taken it down too.
      data: { node, stillLeaving: leaving.map(({ metadata }) => metadata?.name) },
    }
  },
  endedEarly: async ({ cluster }, { node }) => {
    const found = await orAbsent(cluster.core.readNode({ name: node }))
    const { key } = OUT_OF_SERVICE_TAINT
    return !found || hasTaint(found, key) ? undefined : `The taint ${key} of ${node} was removed.`
  },
  recovered: () => Promise.resolve(),
}

/** @returns the change's id in the journal */
export async function taintOutOfService(context: FaultContext, node: string): Promise<string> {
  const taint = { ...OUT_OF_SERVICE_TAINT, value: newMark(context) }
  const { id } = await context.log.change(
    { action: `taint node ${node} ${taint.key}`, undo: { kind: 'remove-taint', node, ...taint } },
    () =>
      changeTaints(context.cluster, node, (taints) =>
        taints.some(({ key }) => key === taint.key) ? taints : [...taints, taint],
      ),
  )
  return id
}

/**
 * Refuses a node whose instance is not stopped. A node that is only cut off is not Ready either,
 * but it still writes. It would lose its volumes while it uses them, and its pods would run a
 * second time elsewhere.
 */
async function refuseUnlessStopped(ec2: Ec2, node: V1Node): Promise<void> {
  const name = node.metadata?.name
  const hint = 'Cut its power first.'
  const id = instanceIdOf(node)
  if (id === undefined) {
    throw new PreflightError(
      `Node ${name} isn't an EC2 instance, so zonefall can't verify that its power is off.`,
      { hint },
    )
  }
  let state = 'absent'
  // EC2 may report for a while that it still runs.
  const isStopped = await untilSettled(ec2, `instance ${id} to be seen stopped`, async () => {
    state = (await readStates(ec2, [id]))[id] ?? 'absent'
    return state === 'stopped' || undefined
  })
  if (isStopped) return
  throw new PreflightError(
    `Instance ${id} of node ${name} is ${state}, not stopped: its pods may still run.`,
    { hint },
  )
}
