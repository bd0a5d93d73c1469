import { z } from 'zod'
import { LeftoverError } from '../../../base/model/errors.ts'
import { readVolume, type VolumePlacement } from '../../../cluster/kube/claimed-volume.ts'
import { readPlacement } from '../../../cluster/probes/placement.ts'
import { conclude, Expectations } from '../checks.ts'
import { concludePrediction, settlePredictions } from './prediction.ts'
import type { ScenarioPod } from './scenario-pod.ts'
import { type HeldOptions, toBeHeld, toStayMissing, toStayReady } from './pod-held.ts'
import { toBeKnownByName } from './pod-name.ts'
import { type PendingOptions, toStayPending } from './pod-pending.ts'
import { type ReturnOptions, toReturn } from './pod-return.ts'
import { MAX_SECONDS, withOptions } from '../../../base/model/call-options.ts'

/** Checks of a pod: `cassandra.pod(0)`, `mysql.pod(0)`. */
export class PodExpectations extends Expectations {
  readonly #pod: ScenarioPod

  constructor(pod: ScenarioPod) {
    super(pod.context, `pod/${pod.name}`)
    this.#pod = pod
    const seconds = z.number().max(MAX_SECONDS)
    const held = { holdSeconds: seconds.positive().optional() }
    // Without any hold, the scheduler's reasons are still checked.
    const pending = { holdSeconds: seconds.nonnegative().optional() }
    const flag = z.boolean().optional()
    const reasons = z.object({ closedNodes: z.array(z.string()), because: z.string() })
    withOptions(this, {
      toStayPending: [0, { ...pending, reasons, meanwhile: z.function().optional() }],
      toBeHeld: [0, held],
      toStayMissing: [0, held],
      toStayReady: [0, held],
      toReturn: [0, { sameName: flag, sameVolume: flag, sameHostId: flag, newAddress: flag }],
    })
  }

  /**
   * The replacement of a deleted pod is created and stays unscheduled. The scheduler names the
   * reasons that the live nodes lead to, and no binding succeeds. The pod may not be bound before
   * the fault is healed, which `toReturn` checks.
   */
  async toStayPending(options: PendingOptions): Promise<void> {
    await this.step(`check that ${this.#pod.name} stays Pending`, () =>
      toStayPending(this.#pod, options),
    )
  }

  /**
   * The pod of a node without power is marked for deletion, and then neither gone nor replaced
   * while its kubelet is away.
   *
   * @internal
   */
  async toBeHeld(options: HeldOptions = {}): Promise<void> {
    await this.step('is held', () => toBeHeld(this.#pod, options))
  }

  /**
   * The deleted pod isn't created again, because a pod with a lower number isn't Ready. That is
   * how `podManagementPolicy: OrderedReady` works, the default of a StatefulSet.
   *
   * @internal
   */
  async toStayMissing(options: HeldOptions = {}): Promise<void> {
    await this.step('stays missing', () => toStayMissing(this.#pod, options))
  }

  /**
   * The pod stays Ready during a fault, because its readiness probe doesn't notice it. Call the pod's
   * `watch()` before the fault.
   *
   * @internal
   */
  async toStayReady(options: HeldOptions = {}): Promise<void> {
    await this.step('stays ready', () => toStayReady(this.#pod, options))
  }

  /**
   * The pod is Ready again after the heal and not before, with its name and in the zone of its
   * volume. It may be a replacement, or the same pod if that was not Ready in between.
   */
  async toReturn(options: ReturnOptions = {}): Promise<void> {
    await this.step(`wait for ${this.#pod.name} to return`, () => toReturn(this.#pod, options))
  }

  /**
   * The pod's DNS name leads to its present address, on every node that has a pod of the database.
   *
   * @internal
   */
  async toBeKnownByName(): Promise<void> {
    await this.step('is known by its name', () => toBeKnownByName(this.#pod))
  }

  /**
   * The pod's volume is in the zone that was predicted before anything was applied, or where it waits
   * for its pod, in the zone of the node that the scheduler picked.
   *
   * @internal
   */
  async toHaveItsVolumeWherePredicted(): Promise<void> {
    const { context, deployment, name, placement } = this.#pod
    const { namespace } = deployment.workload
    const now = await readPlacement(context.run.cluster, namespace, name)
    const names = placement.volumes.map(({ claim }) => claim)
    const predictions = await settlePredictions(
      context.run.cluster,
      namespace,
      deployment.predictions.filter(({ claim }) => names.includes(claim)),
    )
    concludePrediction(context.control, predictions, now?.volumes ?? [])
  }

  /**
   * The pod is gone for good, and its claim is still Bound to its volume.
   *
   * @internal
   */
  async toHaveLeftItsClaimBehind(): Promise<void> {
    const { context, name, placement, deployment } = this.#pod
    const { namespace } = deployment.workload
    const pod = await readPlacement(context.run.cluster, namespace, name)
    const now = await Promise.all(
      placement.volumes.map(({ claim }) => readVolume(context.run.cluster, namespace, claim)),
    )
    const wrong = placement.volumes.flatMap((before) => {
      const left = now.find((item) => item.claim === before.claim)
      return goneFrom(before, left)
    })
    if (pod) wrong.push(`Pod ${name} is still there.`)
    conclude(context.control, 'leaves its claim behind', LeftoverError, {
      wrong,
      examined: now.length,
      unknown: now.length === 0 ? [`Pod ${name} had no claim.`] : [],
      summary: `Pod ${name} is gone, ${now.map(({ claim }) => claim).join(', ')} is still Bound to its volume.`,
      data: { volumes: now },
      hint: 'It goes with its pod where spec.persistentVolumeClaimRetentionPolicy says whenScaled: Delete.',
    })
  }
}

/** The changes of a claim that should be as it was. */
function goneFrom(before: VolumePlacement, now: VolumePlacement | undefined): string[] {
  const { claim } = before
  if (now?.claimUid === undefined) return [`Claim ${claim} is gone.`]
  if (now.claimUid !== before.claimUid) return [`Claim ${claim} is another one of that name.`]
  if (now.phase !== 'Bound') return [`Claim ${claim} is ${now.phase ?? 'in no phase'}, not Bound.`]
  const isSame = now.volume === before.volume && now.volumeId === before.volumeId
  if (now.volume === undefined || !isSame) {
    return [`Claim ${claim} no longer leads to its volume ${before.volume ?? '?'}.`]
  }
  return []
}
