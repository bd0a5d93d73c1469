import type { Fill } from '../../../traffic/agent/remote/fill-database.ts'
import type { KeptWrites } from '../clients/earlier-writes.ts'
import type { Layout } from '../zone-test/moved-pods.ts'

/**
 * What the scenarios on one deployment remember of it. It ends with the deployment, or with the
 * worker. A folder of `lib/databases/` declares the fields that only it uses.
 */
export interface DeploymentMemory {
  /** Set once `setUp` has loaded the user's data. */
  isFilled?: true
  /** Set once it has the rows of the setting `size`. */
  fill?: Fill
  /** Set once a recovery was awaited in vain. */
  isGivenUp?: true
  /** Set while these servers are known to take writes for separate clusters. No wait mends that. */
  rivalPrimaries?: readonly string[] | undefined
  /** Set once the operators' pods were moved into the primary's zone. */
  hasGatheredOperators?: true
  /** The pods, and the risks of the objects, before the first trial. */
  firstLayout?: Layout
  /** How many loads it has had. This number outlasts the worker, as their rows do. */
  loads?: number | undefined
  /** The acknowledged writes of the earlier trials. */
  keptWrites?: KeptWrites
}
