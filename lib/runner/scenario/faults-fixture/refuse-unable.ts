import type { AnyFault } from '../../../faults/fault.ts'
import { whyNoRootPods } from '../../../cluster/manifests/root-pod.ts'
import { UnmetNeedError } from '../../../base/model/errors.ts'
import { unmetNeeds } from '../../project/unmet-needs.ts'
import type { DatabaseContext } from '../deployment/database-context.ts'

/** @throws UnmetNeedError if the target can't cause the fault, whatever the scenario has declared */
export async function refuseUnable(
  { run: { cluster, target }, control: { info } }: DatabaseContext,
  { name, needsRootPods }: Pick<AnyFault, 'name' | 'needsRootPods'>,
): Promise<void> {
  const options = { tags: [], faults: [name] }
  const unmet = unmetNeeds({ ...info, options }, target)
  if (unmet.length > 0) throw new UnmetNeedError(`needs ${unmet.join(', and ')}`)
  const why = needsRootPods && (await whyNoRootPods(cluster, target.namespace, target))
  if (why) throw new UnmetNeedError(`needs the fault ${name} (${why})`)
}
