import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { objectsOfOperators } from '../../cluster/manifests/given-operators.ts'
import { imagesIn } from '../../cluster/manifests/transform/pulls.ts'
import { chooseTarget } from '../project/choose-target.ts'
import { labFor } from '../project/lab-for.ts'
import { setupManifests, setupsOf } from '../project/setup-manifests.ts'
import { neededOnLab } from '../../discovery/recognition/recognize.ts'
import { operatorsNamespace } from './check-options.ts'
import { chooseRun, type RunRequest } from './choose-run.ts'
import { refuseAboveBudget } from './cost/budget.ts'
import { loadPrices } from './cost/prices.ts'
import { makePlan } from './make-plan.ts'
import type { PlannedRun } from './planned-run.ts'

export interface CostLimit {
  /** A file with prices, in place of zonefall's list. */
  readonly prices?: string
  readonly budgetUsd?: number
}

/**
 * Chooses the scenarios, options and target of a run.
 *
 * @param known all scenarios of the project
 * @throws PreflightError for options that can't be used, and for a run that may cost too much
 */
export async function planRun(
  known: readonly ScenarioInfo[],
  request: RunRequest & CostLimit,
): Promise<PlannedRun> {
  const { reach, ...chosen } = await chooseRun(known, request)
  const { selected, operators } = chosen
  const { manifests, timers, unkind, quick, holdMs: hold, existingAsked: existing } = chosen.options
  const deployed = await Promise.all(
    setupsOf(selected).map((setup) => setupManifests(setup, manifests)),
  )
  const objects = [...deployed.flat(), ...objectsOfOperators(operators)]
  const target = await chooseTarget({
    ...request,
    ...reach,
    ...(request.target === 'lab' && {
      shape: (await labFor(setupsOf(selected), manifests, operators)).shape,
    }),
    ...(operators
      ? { namespace: operators.namespace }
      : await operatorsNamespace(selected, manifests, request.namespace)),
    ...(timers && { timers }),
    ...(unkind && { unkind }),
    // The lab's own operator must not run beside the user's.
    images: operators ? imagesIn(objects) : neededOnLab(objects),
    givenImages: [
      ...Object.values(chosen.options.givenImages ?? {}).flat(),
      ...imagesIn(objectsOfOperators(operators)),
    ],
  })
  if (request.budgetUsd !== undefined) {
    const plan = await makePlan(known, {
      ...request,
      ...reach,
      ...(existing !== undefined && { existing }),
      ...(hold !== undefined && { hold }),
      ...(quick && { quick }),
      filters: selected.map(({ id }) => id),
      manifests,
      operators,
      prices: await loadPrices(request.prices),
    })
    refuseAboveBudget(plan, request.budgetUsd)
  }
  return { ...chosen, target }
}
