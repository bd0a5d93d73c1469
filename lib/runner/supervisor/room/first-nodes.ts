import { PreflightError } from '../../../base/model/errors.ts'
import { AUTO_NAMESPACE } from '../../../base/model/target.ts'
import { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { awaitsFirstNode } from '../../../cluster/targets/growth.ts'
import type { StepEvent } from '../../../cluster/targets/target.ts'
import { type ClearedTarget, runningOn, type Seen } from '../../preflight/for-run.ts'
import { clientPeakOf, judgeRoom } from '../../preflight/judges/room.ts'
import { prepareSetups } from '../../preflight/prepare-setup.ts'
import { setupsOf } from '../../project/setup-manifests.ts'
import type { SuperviseOptions } from '../supervise-options.ts'
import type { Need } from './placeholder-pod.ts'
import { needsOf, reserveRoom, unmetNeeds } from './reserve-room.ts'

type Cleared = ClearedTarget & Seen

interface Opening {
  readonly runId: string
  /** Gets the placeholders. */
  readonly held: AsyncDisposableStack
  readonly onStep: (event: StepEvent) => void
  /** Repeats all checks of the target. */
  readonly clearAgain: () => Promise<Cleared>
}

/**
 * Gets the nodes that a run lacks, where the consent allows that. They are checked like all others.
 *
 * @throws PreflightError if a zone gets no node, or if the run is refused with the new nodes
 */
export async function withFirstNodes(
  cleared: Cleared,
  { selected, options, interrupts }: SuperviseOptions,
  { runId, held, onStep, clearAgain }: Opening,
): Promise<Cleared & { readonly needs: readonly Need[] }> {
  const { description: target, snapshot } = cleared
  if (!target.scope?.growing || !snapshot) return { ...cleared, needs: [] }
  const { manifests, access } = options
  const names = setupsOf(runningOn(selected, target))
  const setups = await prepareSetups(
    names,
    { manifests, access },
    {
      target:
        target.namespace === AUTO_NAMESPACE
          ? { ...target, namespace: `zonefall-${runId}` }
          : target,
      runId,
      cluster: snapshot,
    },
  )
  const { items: nodes } = await snapshot.core.listNode()
  const peak = clientPeakOf(options, target)
  const needs = needsOf(setups, target, nodes, peak)
  const unmet = await unmetNeeds(snapshot, target, needs)
  if (unmet.length === 0) return { ...cleared, needs }
  // No node is launched for a pod that could never start, and the refusal is that of `plan`.
  await judgeRoom(snapshot, setups, target, peak)

  const zones = [...new Set(unmet.map(({ zone }) => zone))]
  const step = { id: 'new-nodes', text: `Ask the autoscaler for room in ${zones.join(', ')}` }
  const beganMs = performance.now()
  let state: 'end' | 'fail' = 'fail'
  onStep({ ...step, state: 'begin' })
  try {
    await reserveRoom(await Cluster.connect(target), target, unmet, {
      held,
      signal: interrupts.first,
    })
    state = 'end'
  } finally {
    onStep({ ...step, state, elapsedMs: Math.round(performance.now() - beganMs) })
  }
  const grown = await clearAgain()
  const empty = grown.description.zones.find((zone) => awaitsFirstNode(zone))
  if (!empty) return { ...grown, needs }
  throw new PreflightError(
    `The zone ${empty.name} lost its last node in scope while the run began.`,
    {
      hint: 'Run it again.',
    },
  )
}
