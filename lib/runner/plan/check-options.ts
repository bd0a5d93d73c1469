import { stat } from 'node:fs/promises'
import { resolve } from 'node:path'
import { accessOf, type Settings } from '../config/settings.ts'
import { databaseOf } from '../../discovery/recognition/known-databases.ts'
import {
  isForOperator,
  recognize,
  refuseUnfit,
  setupFor,
  workloadOf,
} from '../../discovery/recognition/recognize.ts'
import {
  chosenOperator,
  needsOwnNamespace,
  refuseOperatorScenarios,
  refuseOtherScenarios,
} from '../project/chosen-operators.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { AUTO_NAMESPACE } from '../../base/model/target.ts'
import { refuseMisspelt } from '../preflight/judges/manifests.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { readInventory, readManifests, shippedManifests, UNNAMED } from '../project/manifests.ts'
import { asPath, namesSetup } from '../project/filters.ts'
import { currentProject, noManifests } from '../project/project.ts'
import { chooseFrom } from '../../base/std/nearest.ts'
import { tellOnce } from '../project/notices.ts'

/**
 * Finds out which setup is replaced by manifests that were given without a name. If a filter names
 * a setup of their database, it is this one, otherwise the database's main setup.
 *
 * @throws PreflightError for a path that doesn't exist, or an unknown database
 */
export async function nameManifests(
  given: Readonly<Record<string, string>>,
  filters: readonly string[] = [],
  settings: Settings = {},
): Promise<Record<string, string>> {
  const { [UNNAMED]: path, ...named } = given
  if (path === undefined) return named
  const full = await existing(path)
  const inventory = await readInventory(full)
  const { objects } = inventory
  const facts = recognize(inventory)
  const own = [...currentProject().setups.keys()]
  const name =
    own.find((setup) => namesSetup(filters, setup)) ??
    facts.setups.find((setup) => filters.some((filter) => beginsWith(filter, setup))) ??
    setupFor(objects, facts)
  const access = accessOf(settings)
  if (name === setupFor(objects, facts) && facts.name in access && !(name in access)) {
    throw new PreflightError(
      `The manifests run as the setup ${name}, so databases.${facts.name} doesn't apply to them.`,
      {
        hint: `Rename it to databases.${name}. To run without these settings: --manifests ${name}=PATH`,
      },
    )
  }
  const other = facts.setups.find((setup) => setup in access)
  if (other !== undefined && !(name in access)) {
    tellOnce(
      `The manifests run as the setup ${name}, so databases.${other} doesn't apply. To use it: --manifests ${other}=PATH`,
    )
  }
  if (named[name] === undefined) return { ...named, [name]: full }
  throw new PreflightError(`--manifests: ${full} and ${named[name]} are both for ${name}.`)
}

function beginsWith(filter: string, setup: string): boolean {
  const path = asPath(filter)?.path
  return path === undefined ? filter.startsWith(`${setup}/`) : path.split('/')[1] === setup
}

/** @throws PreflightError for a path that doesn't exist */
async function existing(path: string, name?: string): Promise<string> {
  const full = resolve(path)
  const found = await stat(full).catch(() => undefined)
  if (found) return full
  const option = name === undefined ? '--manifests' : `--manifests ${name}`
  throw new PreflightError(`${option}: there is no file or folder ${full}.`)
}

/**
 * The full paths of `--manifests`. Also reads and checks all manifests that the chosen scenarios
 * will deploy, given or not: nobody should wait for a lab and then hear about a typing error.
 * Notices go to stderr.
 *
 * @throws PreflightError for an unknown name, a missing path, and manifests that can't be used
 */
export async function checkManifests(
  given: Readonly<Record<string, string>>,
  selected: readonly ScenarioInfo[] = [],
): Promise<Record<string, string>> {
  const resolved: Record<string, string> = {}
  for (const [name, path] of Object.entries(given)) {
    if (!databaseOf(name)) throw noManifests(name)
    resolved[name] = await existing(path, name)
  }
  const needDatabase = setupsOf(selected.filter(({ options }) => options.eachZone))
  for (const name of new Set([...Object.keys(given), ...setupsOf(selected)])) {
    const database = databaseOf(name)
    if (!database && needDatabase.includes(name)) throw noManifests(name)
    if (!database) continue
    const own = currentProject().setups.get(name)
    if (own) resolved[name] ??= own.manifests
    if (resolved[name] === undefined && !database.setups.includes(name)) throw noManifests(name)
    const path = resolved[name] ?? shippedManifests(name)
    const objects = await readManifests(path, tellOnce)
    try {
      const inventory = await readInventory(path)
      if (inventory.operator) refuseOtherScenarios(inventory.operator, name, selected)
      else refuseUnfit(workloadOf(inventory, database), database)
    } catch (error) {
      refuseMisspelt(objects)
      throw error
    }
    if (database.operator && !objects.some(isForOperator)) {
      refuseOperatorScenarios(database.operator, name, selected)
    }
  }
  return resolved
}

/** A folder without a database is no error, because its scenarios may ask for none. */
export function notesOnMissingDatabases(selected: readonly ScenarioInfo[]): string[] {
  return setupsOf(selected)
    .filter((name) => !databaseOf(name))
    .map(
      (name) =>
        `The setup ${name} has no manifests, so its scenarios can't ask for a database. If they need one, move their file into the folder of a database, such as scenarios/cassandra/, or set databases.${name} in zonefall.config.ts.`,
    )
}

/**
 * The planted defect that the environment asks for, if any.
 *
 * @throws PreflightError on any target but the lab: a defect destroys its target
 */
export function checkSabotage(
  target: string,
  name: string | undefined = process.env['ZONEFALL_SABOTAGE'],
): string | undefined {
  if (name === undefined || name === '') return undefined
  if (target === 'lab') return name
  throw new PreflightError(
    `ZONEFALL_SABOTAGE=${name} is refused on a target that is not the lab.`,
    {
      hint: 'Unset it, or omit --target.',
    },
  )
}

/**
 * Checks the tags of `--require`.
 *
 * @throws PreflightError for one that no scenario has: requiring it would mean nothing
 */
export function checkRequired(tags: readonly string[], known: readonly ScenarioInfo[]): void {
  const there = [...new Set(known.flatMap(({ options }) => options.tags))].toSorted()
  for (const tag of tags) {
    if (there.includes(tag)) continue
    throw new PreflightError(`--require: unknown tag ${tag}.`, { hint: chooseFrom(tag, there) })
  }
}

/**
 * The namespace of a run whose manifests are for an operator: one of its own, also on the lab.
 *
 * @throws PreflightError if the user has named another
 */
export async function operatorsNamespace(
  selected: readonly ScenarioInfo[],
  manifests: Readonly<Record<string, string>>,
  named: string | undefined,
): Promise<{ readonly namespace?: string }> {
  const operator = await chosenOperator(selected, manifests)
  if (operator && named !== undefined) throw needsOwnNamespace(operator)
  return operator ? { namespace: AUTO_NAMESPACE } : {}
}
