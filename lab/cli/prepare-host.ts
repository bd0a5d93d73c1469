import {
  DEFAULT_VERSION,
  soonestOn,
  type LabVersion,
} from '../../lib/base/model/kubernetes-version.ts'
import { BuildProgress } from '../artifacts/build-progress.ts'
import { type ArtifactProgress, Cache } from '../artifacts/cache.ts'
import {
  areBuilt,
  type Artifacts,
  ensureArtifacts,
  type EnsureOptions,
  labKeys,
  missingRecipes,
} from '../artifacts/ensure-artifacts.ts'
import {
  BOOT_PACKAGES,
  ensureHostPackages,
  type HostPackagesProgress,
  missingPackages,
  packagesFor,
  requireApt,
} from '../artifacts/host-packages.ts'
import { FETCHED_TOOLS, type Recipe } from '../artifacts/recipe.ts'
import { readReleaseArchive, type ReleaseArchive } from '../artifacts/release-archive.ts'
import { versionOf } from '../artifacts/share.ts'
import { TARGET } from '../artifacts/target.ts'
import type { BootEvent } from '../daemon/config.ts'
import { importOwnArchive, tryReleaseArchive } from './import-step.ts'
import { longStep } from './progress.ts'
import { tryNetwork } from './try-kernel.ts'

interface Wanted extends Pick<EnsureOptions, 'only' | 'onDemand' | 'kubernetes'> {
  /** Whether to build even if the release has an archive. */
  readonly skipRelease?: boolean
  readonly willBoot?: boolean
}

/** Imports or builds the artifacts, and installs packages. It first says what it will install. */
export async function prepareHost(
  wanted: Wanted,
  onEvent: (event: BootEvent) => void,
): Promise<Artifacts> {
  const shared = labKeys()
  if ((await missingRecipes(wanted)).some(({ name }) => shared.has(name))) {
    const own = ownArchive()
    const release = wanted.skipRelease ? undefined : await releaseToTake(wanted.kubernetes)
    if (own) await importOwnArchive(new Cache(), shared, own, onEvent)
    else if (release) await tryReleaseArchive(new Cache(), shared, release, onEvent)
  }
  const recipes = await missingRecipes(wanted)
  for (const text of plannedChanges(recipes)) {
    onEvent({ step: 'notice', state: 'end', text: `The lab will ${text}.`, elapsedMs: 0 })
  }
  const report = (name: string, progress: ArtifactProgress | HostPackagesProgress): void => {
    const { step: text, elapsedMs, state } = progress
    const step = `artifact.${name}`
    if (state === 'built' || state === 'installed') onEvent({ step, state: 'end', text, elapsedMs })
    else if (state === 'failed') onEvent({ step, state: 'fail', text, elapsedMs })
    else if (state !== 'present') onEvent({ step, state: 'begin', text })
  }
  const hadTools = missingPackages(BOOT_PACKAGES).length === 0
  await ensureHostPackages({
    packages: packagesFor(recipes),
    onProgress: (progress) => report('host-packages', progress),
  })
  // The check of the machine could not try it without them.
  if (!hadTools && wanted.willBoot) tryNetwork()
  if (recipes.length === 0) return ensureArtifacts(wanted)
  const build = new BuildProgress(recipes)
  const onProgress = (progress: ArtifactProgress): void => {
    build.record(progress, performance.now())
    if (progress.packages === undefined) report(progress.artifact, progress)
  }
  const describe = (): string => build.describe(performance.now())
  return longStep({ step: 'artifact.all', text: 'build the lab', describe }, onEvent, () =>
    ensureArtifacts({ ...wanted, onProgress }),
  )
}

/**
 * The release's archive, unless the user names another. Only a first run takes it: one more image
 * is not worth the download of all.
 */
export async function releaseToTake(
  kubernetes?: Wanted['kubernetes'],
): Promise<ReleaseArchive | undefined> {
  if (process.env['ZONEFALL_LAB_CACHE'] || (await areBuilt({ kubernetes }))) return undefined
  return readReleaseArchive(versionOf(labKeys()))
}

/** A machine that has only the compiled Kubernetes, or gets it from an archive, may have no way to download another. */
export async function soonestVersion(cache: Cache = new Cache()): Promise<LabVersion> {
  const soonest = soonestOn(TARGET)
  const has = async (version: LabVersion): Promise<boolean> =>
    (await missingRecipes({ only: [`kubernetes-${version}`], cache })).length === 0
  if (await has(soonest)) return soonest
  return ownArchive() !== undefined || (await has(DEFAULT_VERSION)) ? DEFAULT_VERSION : soonest
}

/** The path or URL of the archive that the user has named. `none` asks for a build. */
export function ownArchive(): string | undefined {
  const named = process.env['ZONEFALL_LAB_CACHE']
  return named && named !== 'none' ? named : undefined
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
