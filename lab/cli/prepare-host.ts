import { type ArtifactProgress, Cache } from '../artifacts/cache.ts'
import {
  type Artifacts,
  ensureArtifacts,
  type EnsureOptions,
  labKeys,
  missingRecipes,
} from '../artifacts/ensure-artifacts.ts'
import {
  ensureHostPackages,
  type HostPackagesProgress,
  missingPackages,
  packagesFor,
  requireApt,
} from '../artifacts/host-packages.ts'
import { FETCHED_TOOLS, type Recipe } from '../artifacts/recipe.ts'
import { importArtifacts } from '../artifacts/share.ts'
import type { BootEvent } from '../daemon/config.ts'

/** Imports or builds the artifacts, and installs packages. It first says what it will install. */
export async function prepareHost(
  wanted: Pick<EnsureOptions, 'only' | 'onDemand'>,
  onEvent: (event: BootEvent) => void,
): Promise<Artifacts> {
  const archive = process.env['ZONEFALL_LAB_CACHE']
  if (archive && (await missingRecipes(wanted)).length > 0) await importCache(archive, onEvent)
  const recipes = await missingRecipes(wanted)
  for (const text of plannedChanges(recipes)) {
    onEvent({ step: 'notice', state: 'end', text: `The lab will ${text}.`, elapsedMs: 0 })
  }
  const onProgress = (progress: ArtifactProgress | HostPackagesProgress): void => {
    const { step: text, elapsedMs, state } = progress
    const step = `artifact.${'artifact' in progress ? progress.artifact : 'host-packages'}`
    if (state === 'built' || state === 'installed') onEvent({ step, state: 'end', text, elapsedMs })
    else if (state === 'failed') onEvent({ step, state: 'fail', text, elapsedMs })
    else if (state !== 'present') onEvent({ step, state: 'begin', text })
  }
  await ensureHostPackages({ packages: packagesFor(recipes), onProgress })
  return ensureArtifacts({ ...wanted, onProgress })
}

async function importCache(archive: string, onEvent: (event: BootEvent) => void): Promise<void> {
  const begin = performance.now()
  const step = { step: 'artifact.import', text: 'import the lab from ZONEFALL_LAB_CACHE' }
  onEvent({ ...step, state: 'begin' })
  await importArtifacts(new Cache(), labKeys(), archive)
  onEvent({ ...step, state: 'end', elapsedMs: Math.round(performance.now() - begin) })
}

/**
 * What it takes to build these recipes and boot a lab, as phrases that begin with a verb.
 * @throws LabRefusal if packages are missing on a host without apt-get
 */
export function plannedChanges(recipes: readonly Recipe[]): string[] {
  const changes: string[] = []
  const packages = missingPackages(packagesFor(recipes))
  if (packages.length > 0) {
    requireApt(packages)
    changes.push(`install with apt-get: ${packages.join(', ')}`)
  }
  const tools = recipes.filter(({ name }) => FETCHED_TOOLS.includes(name))
  if (tools.length > 0) {
    changes.push(`download into its cache: ${tools.map(({ purpose }) => purpose).join(', ')}`)
  }
  if (recipes.length > 0) {
    changes.push(`build its software in ${new Cache().root} (\`lab cache clean\` removes it)`)
  }
  return changes
}
