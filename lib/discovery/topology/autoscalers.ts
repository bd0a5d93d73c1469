import type { KubernetesObject } from '@kubernetes/client-node'
import { textAt, valueAt } from '../../base/std/fields.ts'

/** An object that sets the number of a workload's pods. */
export interface Autoscaler {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  readonly target: { readonly kind: string; readonly name: string }
  /** This and `max` are NaN if the file has no number there. */
  readonly min: number
  readonly max: number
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
    kind: text('scaleTargetRef.kind') ?? 'Deployment',
    name: text('scaleTargetRef.name') ?? '',
  }
  const common = { kind, namespace, name, target }
  if (kind === 'HorizontalPodAutoscaler') {
    return {
      ...common,
      min: Number(text('minReplicas') ?? 1),
      max: Number(text('maxReplicas')),
      scalesDown: scalesDown('behavior'),
      minField: 'minReplicas',
    }
  }
  const idle = text('idleReplicaCount')
  const min = Number(idle ?? text('minReplicaCount') ?? 0)
  return {
    ...common,
    min,
    max: Number(text('maxReplicaCount') ?? 100),
    // KEDA removes the last pods itself, whatever the behavior says.
    scalesDown: min === 0 || scalesDown('advanced.horizontalPodAutoscalerConfig.behavior'),
    minField: 'minReplicaCount',
    ...(idle !== undefined && { idleField: 'idleReplicaCount' }),
  }
}
