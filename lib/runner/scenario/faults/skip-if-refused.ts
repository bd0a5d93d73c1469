import { UnmetNeedError } from '../../../base/model/errors.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import { asReason } from '../../preflight/refusal.ts'
import type { ScenarioControl } from '../../worker/conduct.ts'

/**
 * Call it only for a reason that will still hold tomorrow: the consent, a permission, the kind of
 * nodes. A passing state or an error makes a scenario unknown, because a skip leaves the run green.
 *
 * @throws UnmetNeedError if the scenario asks to be skipped when a guard refuses its fault
 */
export function skipIfRefused(
  control: Pick<ScenarioControl, 'info'> | undefined,
  fault: FaultName,
  refusal: Pick<Refusal, 'text'>,
): void {
  if (control?.info.options.skipIfRefused)
    throw new UnmetNeedError(`needs the fault ${fault} (${asReason(refusal)})`)
}
