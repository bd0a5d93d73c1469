import { accessTo } from '../../discovery/recognition/shown-access.ts'
import { databaseOf } from '../../discovery/recognition/known-databases.ts'
import { missingOperator } from '../../discovery/recognition/operators.ts'
import { workloadOf } from '../../discovery/recognition/recognize.ts'
import type { AccessBySystem } from '../../base/model/database-access.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { findRunningLab } from '../../cluster/targets/running-lab.ts'
import type { Target } from '../../cluster/targets/target.ts'
import { refuseUnfitLab } from './judges/lab-shape.ts'
import { type NeededObject, neededObjects } from './secrets/needed-secrets.ts'
import { withTestSecrets } from './secrets/test-secrets.ts'
import { chosenOperator } from '../project/chosen-operators.ts'
import { setupInventory, setupsOf } from '../project/setup-manifests.ts'
import { tellOnce } from '../project/notices.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { type CustomFault, customFaultsOf } from '../../base/model/custom-fault.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import { nearest } from '../../base/std/nearest.ts'
import { refuseUnknownTargets } from './judges/custom-faults.ts'
import { refuseLackingKeys } from './secrets/lacking-keys.ts'
import { noteOnMissingTls } from './secrets/missing-tls.ts'
import { type Chosen, refuseUnknownFields } from './judges/manifests.ts'

interface ChosenWithFaults extends Chosen {
  readonly scenarios: readonly {
    readonly id: string
    readonly options?: { readonly customFaults?: readonly CustomFault[] }
  }[]
}

/**
 * Checks all that is known of manifests without a cluster, because a lab takes a while to boot.
 *
 * @throws PreflightError for unknown fields and kinds, for objects that a new lab can't have, for
 *   missing keys, for a custom fault without its object, and for a database whose login is unknown
 */
export async function checkBeforeStart(
  { kind }: Pick<Target, 'kind'>,
  chosen: ChosenWithFaults,
  access: AccessBySystem = {},
): Promise<void> {
  if (kind === 'lab') {
    const operator = await chosenOperator(chosen.scenarios, chosen.manifests)
    // A lab that is up may have the operator. Its API server then checks the manifests.
    if (!operator) await refuseUnknownFields(chosen)
    else if (!(await findRunningLab())) throw missingOperator(operator, 'lab')
    await refuseUnfitLab(chosen)
  }
  for (const setup of setupsOf(chosen.scenarios)) {
    const given = access[setup]
    const written = await setupInventory(setup, chosen.manifests)
    // Its operator may make any object or key.
    if (written.operator) continue
    const { objects, problems } = withTestSecrets(written.objects, { kind }, { access: given })
    if (problems[0] !== undefined) {
      throw new PreflightError(problems[0], {
        hint: 'Put a plain Secret of that name, with values for the test, in its place.',
      })
    }
    const missing = neededObjects(objects, given).filter(({ isOptional }) => !isOptional)
    // Somebody may have put them into a lab that is up.
    if (kind === 'lab' && missing.length > 0 && !(await findRunningLab()))
      refuseMissing(missing, objects)
    refuseLackingKeys(objects, given)
    if (setup in chosen.manifests) {
      const own = chosen.scenarios.filter(({ id }) => setupOfId(id) === setup)
      const faults = customFaultsOf(own.map(({ options = {} }) => ({ options })))
      refuseUnknownTargets(faults, objects, setup)
    }
    const database = databaseOf(setup)
    if (!database || objects.length === 0) continue
    accessTo(objects, workloadOf(written, database), database, { setup, given })
    const note = noteOnMissingTls({ ...written, objects }, database, { setup, given })
    if (note !== undefined) tellOnce(note)
  }
}

function refuseMissing(
  missing: readonly NeededObject[],
  objects: readonly ManifestObject[],
): never {
  const names = missing.map(({ kind, name, keys }) => {
    return `the ${kind} ${name}${keys.length === 0 ? '' : ` (keys: ${keys.join(', ')})`}`
  })
  const [guess] = missing.flatMap(({ kind, name }) => {
    const there = objects.flatMap(({ object }) =>
      object.kind === kind ? object.metadata.name : [],
    )
    return nearest(name, there) ?? []
  })
  const add = guess === undefined ? 'Add' : `Did you mean ${guess}? Otherwise, add`
  throw new PreflightError(
    `The database needs ${names.join(', ')}, which a new lab doesn't have.`,
    {
      hint: `${add} ${missing.length === 1 ? 'it' : 'them'} to the manifests.`,
    },
  )
}
