import type { FaultName } from '../../../base/model/scenario.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { undeclaredAmong } from '../../../base/wording/undeclared-faults.ts'
import type { DatabaseContext } from '../deployment/database-context.ts'

/**
 * Refuses a fault that the scenario doesn't declare. `zonefall plan` showed only the declared
 * faults to the person who started the run.
 *
 * @param why a sentence and a space, if the scenario doesn't name the fault itself
 * @throws PreflightError for any other fault
 */
export function refuseUndeclared(
  { control }: Pick<DatabaseContext, 'control'>,
  fault: FaultName,
  why = '',
): void {
  const missing = undeclaredAmong([fault], control.info.options.faults ?? [])
  if (missing) throw new PreflightError(`${why}The scenario ${missing.text}`, missing)
}
