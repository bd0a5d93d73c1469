import { existsSync } from 'node:fs'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { Inventory } from '../../discovery/recognition/inventory.ts'
import { databaseOf } from '../../discovery/recognition/known-databases.ts'
import { readInventory, readManifests, shippedManifests } from './manifests.ts'
import { setupOfId } from '../../base/model/run-time.ts'

/** The setups that these scenarios deploy, by the names of their folders. */
export function setupsOf(scenarios: readonly Pick<ScenarioInfo, 'id'>[]): string[] {
  return [...new Set(scenarios.map(({ id }) => setupOfId(id)))]
}

/** The paths of the user's manifests, without the setups that none of these scenarios deploys. */
export function manifestsFor(
  scenarios: readonly Pick<ScenarioInfo, 'id'>[],
  given: Readonly<Record<string, string>>,
): Record<string, string> {
  const setups = setupsOf(scenarios)
  return Object.fromEntries(Object.entries(given).filter(([setup]) => setups.includes(setup)))
}

/**
 * The manifests of a setup: the user's, or else zonefall's own. Empty if there are neither.
 *
 * @throws PreflightError for manifests that can't be read
 */
export async function setupManifests(
  setup: string,
  given: Readonly<Record<string, string>>,
): Promise<ManifestObject[]> {
  const path = pathOf(setup, given)
  return path === undefined ? [] : readManifests(path)
}

/** What the manifests of a setup hold; see `setupManifests`. */
export async function setupInventory(
  setup: string,
  given: Readonly<Record<string, string>>,
): Promise<Inventory> {
  const path = pathOf(setup, given)
  if (databaseOf(setup) && path !== undefined) return readInventory(path)
  return { objects: await setupManifests(setup, given), servers: [], operator: undefined }
}

function pathOf(setup: string, given: Readonly<Record<string, string>>): string | undefined {
  const shipped = shippedManifests(setup)
  return given[setup] ?? (existsSync(shipped) ? shipped : undefined)
}
