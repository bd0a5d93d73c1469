import type { PodSet } from '../base/model/pod-set.ts'
import type { FaultView } from './fault.ts'

/** The pods that a fault may pick. Without a database, these are all of the run's namespace. */
export function podSetOf({ pods, namespace }: Pick<FaultView, 'pods' | 'namespace'>): PodSet {
  return pods ?? { namespace, selector: '' }
}
