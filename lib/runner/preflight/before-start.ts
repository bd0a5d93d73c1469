import { accessTo } from '../../discovery/recognition/shown-access.ts'
import { databaseOf } from '../../discovery/recognition/known-databases.ts'
import { missingOperator } from '../../discovery/recognition/operators.ts'
import { workloadOf } from '../../discovery/recognition/recognize.ts'
import type { AccessBySystem } from '../../base/model/database-access.ts'
import { Cluster } from '../../cluster/kube/client/cluster.ts'
import { textAt } from '../../base/std/fields.ts'
import { titleOf } from '../../cluster/manifests/stand-ins/workloads.ts'
import { findRunningLab } from '../../cluster/targets/running-lab.ts'
import type { Target } from '../../cluster/targets/target.ts'
import { refuseUnfitLab } from './judges/lab-shape.ts'
import { neededObjects } from './secrets/needed-secrets.ts'
import { missingObject, notIn } from './secrets/absent-objects.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { tellOnce } from '../project/notices.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { type CustomFault, customFaultsOf } from '../../base/model/custom-fault.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import { newRunId } from '../../base/std/ids.ts'
import { refuseUnknownTargets } from './judges/custom-faults.ts'
import { lackingKeys } from './secrets/lacking-keys.ts'
import { lackingVolumes } from './secrets/unused-parts.ts'
import { noteOnMissingTls } from './secrets/missing-tls.ts'
import { type Chosen, refuseUnknownFields } from './judges/manifests.ts'
import { Obstacles } from '../../cluster/manifests/obstacles.ts'
import { type PreparedSetup, prepareSetup, prepareSetups } from './prepare-setup.ts'
import { chosenOperator } from '../project/chosen-operators.ts'

interface ChosenWithFaults extends Chosen {
  readonly scenarios: readonly {
    readonly id: string
    readonly options?: { readonly customFaults?: readonly CustomFault[] }
  }[]
}

/**
 * Checks all that is known of manifests without a cluster, because a lab takes a while to boot.
 *
 * @throws PreflightError with all obstacles: unknown fields and kinds, what the lab can't have or hold,
 *   missing keys and volumes, a custom fault without its object, and a login that is unknown
 */
export async function checkBeforeStart(
  { kind }: Pick<Target, 'kind'>,
  chosen: ChosenWithFaults,
  access: AccessBySystem = {},
): Promise<void> {
  const { manifests, operators } = chosen
  const sources = { manifests, access, operators }
  const place = {
    target: { kind, namespace: operators?.namespace ?? 'default' },
    runId: newRunId(),
  }
  const setups = await prepareSetups(setupsOf(chosen.scenarios), sources, place)
  const obstacles = new Obstacles()
  if (kind === 'lab') {
    const operator = await chosenOperator(chosen.scenarios, manifests)
    const objects = setups.flatMap(({ adapted }) => adapted)
    await obstacles.check(async () => {
      // A lab that is up may have the operator. Its API server then checks the manifests.
      if (!operator || operators) refuseUnknownFields(objects, operators)
      else if (!(await findRunningLab())) throw missingOperator(operator, 'lab')
    })
    await obstacles.check(() => refuseUnfitLab(chosen))
  }
  for (const setup of setups) {
    const found = await obstaclesOf(setup, { kind, chosen })
    // A lab that is up may have what is missing. It takes a moment to find one.
    const lab = kind === 'lab' && !found.isEmpty && (await reachRunningLab())
    if (lab) {
      const onLab = await prepareSetup(setup.name, sources, { ...place, ...lab })
      obstacles.include(await obstaclesOf(onLab, { kind, chosen, ...lab }))
    } else obstacles.include(found)
  }
  obstacles.refuse()
}

interface RunningLab {
  readonly cluster: Cluster
  /** All its namespaces. Only later checks know the run's, so here an object may be in any. */
  readonly elsewhere: readonly string[]
}

async function reachRunningLab(): Promise<RunningLab | undefined> {
  const running = await findRunningLab()
  if (!running) return undefined
  const cluster = await Cluster.connect(running)
  const { items } = await cluster.core.listNamespace()
  return { cluster, elsewhere: items.flatMap(({ metadata }) => metadata?.name ?? []) }
}

interface About extends Partial<RunningLab> {
  readonly kind: Target['kind']
  readonly chosen: ChosenWithFaults
}

async function obstaclesOf(setup: PreparedSetup, about: About): Promise<Obstacles> {
  const obstacles = new Obstacles()
  await obstacles.check(() => checkSetup(setup, about, obstacles))
  return obstacles
}

async function checkSetup(
  prepared: PreparedSetup,
  { kind, chosen, cluster, elsewhere = [] }: About,
  obstacles: Obstacles,
): Promise<void> {
  const { name: setup, inventory: written, adapted: objects, access: given } = prepared
  // On other targets they depend on the run's namespace, so the checks on the cluster name them.
  if (kind === 'lab') obstacles.add(prepared.obstacles)
  // Its operator may make any object or key.
  if (written.operator) return
  if (kind === 'lab') {
    const needed = neededObjects(objects, given).filter(({ isOptional }) => !isOptional)
    const missing = await notIn(cluster, elsewhere, needed)
    obstacles.add(missing.map((one) => missingObject(one, objects)))
    // On other targets a webhook may add the volume, so the API server decides there.
    obstacles.add(written.objects.flatMap(lackingVolumes))
  }
  const isMadeUp = ({ object }: ManifestObject): boolean =>
    object.kind === 'Secret' && prepared.testSecrets.includes(object.metadata.name)
  obstacles.add(
    lackingKeys(
      objects.filter((one) => !isMadeUp(one)),
      given,
    ),
  )
  if (prepared.isGiven) {
    const own = chosen.scenarios.filter(({ id }) => setupOfId(id) === setup)
    const faults = customFaultsOf(own.map(({ options = {} }) => ({ options })))
    await obstacles.check(() => refuseUnknownTargets(faults, objects, setup))
  }
  const database = databaseOf(setup)
  if (!database || objects.length === 0) return
  for (const note of notesOnNamelessPods(objects)) tellOnce(note)
  accessTo(objects, workloadOf(written, database), database, { setup, given })
  const note = noteOnMissingTls({ ...written, objects }, database, { setup, given })
  if (note !== undefined) tellOnce(note)
}

function notesOnNamelessPods(objects: readonly ManifestObject[]): string[] {
  const titles = new Set(objects.map(titleOf))
  return objects
    .filter(({ object }) => object.kind === 'StatefulSet')
    .filter(({ object }) => !titles.has(`Service ${textAt(object, 'spec.serviceName')}`))
    .map(
      (one) =>
        `${one.origin}: no Service matches the serviceName of ${titleOf(one)}, so its pods get no DNS names from it.`,
    )
}
