import type { KubernetesObject } from '@kubernetes/client-node'
import { groupKindOf, recordAt, textAt, valueAt } from '../../base/std/fields.ts'
import { POD_FIELDS } from './object-schemas.ts'

/** An object that sets the number of a workload's pods. */
export interface Autoscaler {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  readonly target: { readonly apiVersion: string; readonly kind: string; readonly name: string }
  /** This and `max` are NaN if the file has no number there. */
  readonly min: number
  readonly max: number
  /** The number to which it raises a workload that is in use. It is 0 during a pause. */
  readonly raisesTo: number
  /** False if it removes only the pods above `max`. */
  readonly scalesDown: boolean
  /** The field that sets `min`. */
  readonly minField: string
  /** The field that lets it go below its usual minimum, if it has one. */
  readonly idleField?: string
}

/** Reads a HorizontalPodAutoscaler, or KEDA's ScaledObject. Undefined for any other kind. */
export function autoscalerOf(object: KubernetesObject): Autoscaler | undefined {
  const { kind, metadata: { namespace = '', name = '' } = {} } = object
  if (kind !== 'HorizontalPodAutoscaler' && kind !== 'ScaledObject') return undefined
  const text = (path: string): string | undefined => textAt(object, `spec.${path}`)
  const scalesDown = (path: string): boolean =>
    valueAt(object, `spec.${path}.scaleDown.selectPolicy`) !== 'Disabled'
  const target = {
    apiVersion: text('scaleTargetRef.apiVersion') ?? (kind === 'ScaledObject' ? 'apps/v1' : ''),
    kind: text('scaleTargetRef.kind') ?? 'Deployment',
    name: text('scaleTargetRef.name') ?? '',
  }
  const common = { kind, namespace, name, target }
  if (kind === 'HorizontalPodAutoscaler') {
    const min = Number(text('minReplicas') ?? 1)
    return {
      ...common,
      min,
      raisesTo: min,
      max: Number(text('maxReplicas')),
      scalesDown: scalesDown('behavior'),
      minField: 'minReplicas',
    }
  }
  const idle = text('idleReplicaCount')
  const usual = Number(text('minReplicaCount') ?? 0)
  const min = Number(idle ?? usual)
  const isPaused = Object.entries(recordAt(object, 'metadata.annotations')).some(
    ([key, value]) => key.startsWith('autoscaling.keda.sh/paused') && value !== 'false',
  )
  return {
    ...common,
    min,
    raisesTo: isPaused ? 0 : usual,
    max: Number(text('maxReplicaCount') ?? 100),
    // KEDA removes the last pods itself, whatever the behavior says.
    scalesDown: min === 0 || scalesDown('advanced.horizontalPodAutoscalerConfig.behavior'),
    minField: 'minReplicaCount',
    ...(idle !== undefined && { idleField: 'idleReplicaCount' }),
  }
}

/**
 * A workload without `replicas` starts with one pod, and its autoscaler raises that to the minimum.
 * More pods may clear a risk, so the workload stays as it is unless that is sure to happen.
 */
export function withAutoscaledReplicas<T extends KubernetesObject>(
  object: T,
  autoscalers: readonly Autoscaler[],
): T {
  const [only, rival] = autoscalers.filter(
    ({ namespace, target }) =>
      namespace === object.metadata?.namespace &&
      target.name === object.metadata.name &&
      groupKindOf(target).toLowerCase() === groupKindOf(object).toLowerCase(),
  )
  if (!only || rival || valueAt(object, 'spec.replicas') !== undefined) return object
  const { raisesTo: replicas, max } = only
  const isRaised = replicas > 1 && replicas <= max && POD_FIELDS.count.safeParse(replicas).success
  return isRaised ? { ...object, spec: { ...recordAt(object, 'spec'), replicas } } : object
}
