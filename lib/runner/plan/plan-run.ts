import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { objectsOfOperators } from '../../cluster/manifests/given-operators.ts'
import { imagesIn } from '../../cluster/manifests/transform/pulls.ts'
import { LEGACY_IMAGE } from '../../cluster/targets/lab.ts'
import { chooseTarget, type TargetOptions } from '../project/choose-target.ts'
import { labFor } from '../project/lab-for.ts'
import { setupManifests, setupsOf } from '../project/setup-manifests.ts'
import { neededOnLab } from '../../discovery/recognition/recognize.ts'
import { ZONE_FIELD } from '../../discovery/topology/zone-label.ts'
import { operatorsNamespace } from './check-options.ts'
import { type ChosenRun, chooseRun, type RunRequest } from './choose-run.ts'
import { imagesOfUser } from './images.ts'
import type { PlannedRun } from './planned-run.ts'
import { judgeVersion } from '../preflight/judges/version.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { refuseLackingVersion } from './lab-version.ts'

/** A planned run, with what its planning has found out. `run` carries it out, and `plan` describes it. */
export interface RunPlan extends PlannedRun, Pick<ChosenRun, 'discoveries' | 'notes'> {
  /** What its target is made of, except the images that a lab builds or pulls when it starts. */
  readonly place: TargetOptions
}

/**
 * Chooses the scenarios, options and target of a run.
 *
 * @param known all scenarios of the project
 * @throws PreflightError for options that can't be used
 */
export async function planRun(
  known: readonly ScenarioInfo[],
  request: RunRequest,
): Promise<RunPlan> {
  const { reach, ...chosen } = await chooseRun(known, request)
  const { selected, operators } = chosen
  const { manifests, kubernetes, timers, unkind } = chosen.options
  if (kubernetes && request.target === 'lab') refuseLackingVersion(kubernetes)
  const deployed = await Promise.all(
    setupsOf(selected).map((setup) => setupManifests(setup, manifests)),
  )
  const objects = [...deployed.flat(), ...objectsOfOperators(operators)]
  const [tooOld] = kubernetes ? judgeVersion(objects, kubernetes).refusals : []
  if (tooOld)
    throw new PreflightError(tooOld.text, { hint: 'Choose a newer one with --kubernetes.' })
  // A team's manifests get the newest version, and so do the samples whose pods read their zone.
  const isOfSamples = !operators && setupsOf(selected).every((setup) => !manifests[setup])
  const place: TargetOptions = {
    ...request,
    ...reach,
    ...(request.target === 'lab' && {
      shape: (await labFor(setupsOf(selected), manifests, operators)).shape,
    }),
    ...(operators
      ? { namespace: operators.namespace }
      : await operatorsNamespace(selected, manifests, request.namespace)),
    ...(kubernetes && { kubernetes }),
    ...(isOfSamples && !JSON.stringify(objects).includes(ZONE_FIELD) && { anyKubernetes: true }),
    ...(timers && { timers }),
    ...(unkind && { unkind }),
  }
  const target = await chooseTarget({
    ...place,
    // The lab's own operator must not run beside the user's.
    images: [...(operators ? imagesIn(objects) : neededOnLab(objects)), ...machineImages(selected)],
    givenImages: await imagesOfUser(setupsOf(selected), manifests, operators),
  })
  return { ...chosen, target, place }
}

/** What the lab must build for the machines that scenarios launch outside the cluster. */
function machineImages(scenarios: readonly ScenarioInfo[]): string[] {
  const needed = scenarios.flatMap(({ options }) => options.needs?.capabilities ?? [])
  return needed.includes('legacy') || needed.includes('launch-legacy') ? [LEGACY_IMAGE] : []
}
