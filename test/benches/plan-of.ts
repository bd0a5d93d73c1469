import type { ScenarioInfo } from '../../lib/base/model/scenario.ts'
import { defaultOut } from '../../lib/cli/options.ts'
import type { RunRequest } from '../../lib/runner/plan/choose-run.ts'
import { loadPrices } from '../../lib/runner/plan/cost/prices.ts'
import { describePlan, type Plan } from '../../lib/runner/plan/describe-plan.ts'
import { planRun } from '../../lib/runner/plan/plan-run.ts'

/** What `zonefall plan` shows for these scenarios and flags. */
export async function planOf(
  known: readonly ScenarioInfo[],
  request: Omit<RunRequest, 'out'>,
): Promise<Plan> {
  return describePlan(await planRun(known, { ...request, out: defaultOut() }), await loadPrices())
}
