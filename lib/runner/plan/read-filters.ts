import { basename } from 'node:path'
import { PreflightError } from '../../base/model/errors.ts'
import { EXISTING_SETUP } from '../../base/model/existing-database.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import type { ScenarioInfo, Tier } from '../../base/model/scenario.ts'
import { prefer } from '../../base/std/prefer.ts'
import { fileStem } from '../project/collect.ts'
import { asPath, findMatches, matchesOf } from '../project/filters.ts'
import { isInTier, selectScenarios } from '../project/select.ts'
import type { ExistingFlags } from './discover.ts'
import { wantsHeadroom } from './wants-headroom.ts'
import { TRIAL_KINDS, type TrialFlags, trialKindOf } from '../../base/model/trial-kinds.ts'

/** What `run`, `plan` and `list` read to choose scenarios. */
export interface FilterFlags extends ExistingFlags, TrialFlags {
  readonly filters: readonly string[]
  readonly tier?: Tier
  readonly tags?: readonly string[]
  /** Of the scenarios that the others choose, only those whose title or id matches. */
  readonly title?: RegExp
  /** Choose zonefall's samples, although the project has scenarios of its own. */
  readonly samples?: true
  /** The user's manifests, by the name of the setup that they replace. */
  readonly manifests?: Readonly<Record<string, string>>
  /** Set if the command line names the manifests. Those of the config file narrow no filter. */
  readonly hasManifestsFlag?: boolean
  readonly headroom?: true | undefined
  /** Somebody is writing scenarios, and doesn't want to wait for trials at each save. */
  readonly watch?: true
}

export interface Filtered {
  readonly selected: readonly ScenarioInfo[]
  readonly tier: Tier
  /** Sentences about what was left out. */
  readonly notes: readonly string[]
}

/** Whether these are the scenarios of a project that has some besides the samples. */
export function hasOwnScenarios(all: readonly ScenarioInfo[]): boolean {
  return all.some(({ isSample }) => isSample) && all.some(({ isSample }) => !isSample)
}

/** Whether this is a trial that a run has only with a flag which is not given. */
export function lacksFlag(info: ScenarioInfo, flags: Partial<FilterFlags>): boolean {
  const kind = trialKindOf(info)
  if (kind === TRIAL_KINDS.headroom) return !wantsHeadroom(info, flags)
  return kind !== undefined && 'flag' in kind && !flags[kind.flag.option]
}

/**
 * Chooses scenarios by filters, tier and tags. Each of them means the project's own scenarios if it
 * can, and otherwise the samples. Only a tier never falls back on the samples.
 *
 * @throws PreflightError if nothing is left, of all or of one filter
 */
export function readFilters(all: readonly ScenarioInfo[], flags: FilterFlags): Filtered {
  const { filters, tier = 'full', tags = [] } = flags
  if (filters.length === 0) return readTierAndTags(all, flags)
  const notes = filters.flatMap((filter) => noteOnSamples(all, filter, flags))
  try {
    const selected = selectScenarios(all, { filters, tier, tags }, (filter) =>
      meantBy(all, filter, flags),
    )
    return { selected, tier, notes: [...notes, ...notesOnUnusedTags(selected, tags)] }
  } catch (error) {
    if (!(error instanceof PreflightError) || notes.length === 0) throw error
    throw new PreflightError(error.message, { hint: [error.hint, ...notes].join('\n  ') })
  }
}

function readTierAndTags(all: readonly ScenarioInfo[], flags: FilterFlags): Filtered {
  const { tags = [], samples } = flags
  const isOwnWanted = hasOwnScenarios(all) && !samples
  const usual = all.filter(({ options }) => !options.onlyAsked)
  // A sample that gets the user's manifests tests the user's database.
  const wanted = isOwnWanted
    ? usual.filter(({ id, isSample }) => !isSample || hasUsersManifests(setupOfId(id), flags))
    : prefer(usual, ({ isSample }) => isSample === true)
  const tagged = tags.flatMap((tag) =>
    prefer(
      usual.filter(({ options }) => options.tags.includes(tag)),
      (info) => wanted.includes(info),
    ),
  )
  const { tier = isOwnWanted && tagged.some(({ isSample }) => !isSample) ? 'nightly' : 'smoke' } =
    flags
  if (isOwnWanted && tags.length === 0 && !wanted.some((info) => isInTier(info, tier))) {
    throw new PreflightError(`This project has no scenario in the tier ${tier}.`, {
      hint: "Omit --tier to run its suites. To run zonefall's samples, add --samples.",
    })
  }
  const meant = new Set(tags.length > 0 ? tagged : wanted)
  const selected = selectScenarios(usual, { filters: [], tier, tags }, () => [...meant])
  const ofSamples = (isOwnWanted ? tags : [])
    .filter((tag) => !wanted.some(({ options }) => options.tags.includes(tag)))
    .map((tag) => onlySamplesNote(`The tag ${tag}`))
  return { selected, tier, notes: [...ofSamples, ...notesOnUnusedTags(selected, tags)] }
}

function hasUsersManifests(setup: string, { manifests = {}, settings }: FilterFlags): boolean {
  return setup in manifests || settings?.databases?.[setup]?.manifests !== undefined
}

/** The scenarios that one filter chooses, before the tier and the tags narrow them. */
function meantBy(all: readonly ScenarioInfo[], filter: string, flags: FilterFlags): ScenarioInfo[] {
  const matching = preferredMatches(all, filter, flags)
  const asked = matching.filter(
    (info) => !info.options.onlyAsked || asksFor(info, filter, all, flags),
  )
  if (asked.length > 0) return asked
  // Only trials match. The name `valkey` doesn't mean those of `valkey-cluster`.
  return [...prefer(matching, ({ id }) => isNameOf(setupOfId(id), filter))]
}

/** The matches that a filter could choose, and of those the user's own. */
function preferredMatches(
  all: readonly ScenarioInfo[],
  filter: string,
  flags: FilterFlags,
): readonly ScenarioInfo[] {
  const choosable = all.filter((info) => mayChoose(info, filter, flags))
  const possible = findMatches(choosable, filter)
  if (possible.length === 0) {
    const [first] = matchesOf(all, filter)
    throw new PreflightError(
      `${filter} matches only scenarios that a part of an id doesn't choose.`,
      {
        hint: `Give the whole id, such as ${first?.id}.`,
      },
    )
  }
  const isGiven = ({ id }: ScenarioInfo): boolean =>
    flags.hasManifestsFlag === true && setupOfId(id) in (flags.manifests ?? {})
  if (possible.some(isGiven)) return possible.filter(isGiven)
  // The whole name of a sample's file is a request for it.
  return prefer(possible, ({ isSample, file }) =>
    flags.samples ? isSample === true : !isSample || fileStem(file) === filter,
  )
}

function mayChoose(info: ScenarioInfo, filter: string, flags: FilterFlags): boolean {
  const { id, options } = info
  if (filter === id) return true
  if (!options.eachZone) return !options.onlyAsked || asPath(filter)?.line !== undefined
  const needsRunningDatabase = setupOfId(id) === EXISTING_SETUP && flags.existing === undefined
  return !lacksFlag(info, flags) && (!needsRunningDatabase || filter.includes(EXISTING_SETUP))
}

/** Trials take long, so a filter that matches other scenarios too must name them or their database. */
function asksFor(
  { id, file, isSample }: ScenarioInfo,
  filter: string,
  all: readonly ScenarioInfo[],
  { settings, existing, watch }: FilterFlags,
): boolean {
  const path = asPath(filter)
  if (path?.path === file || filter.includes(basename(fileStem(file)))) return true
  if (watch) return false
  const setup = setupOfId(id)
  const { manifests, existing: running = existing } = settings?.databases?.[setup] ?? {}
  const isOwn = !isSample && hasOwnScenarios(all)
  if (path) return isOwn
  return isNameOf(setup, filter) && (isOwn || (manifests ?? running) !== undefined)
}

export function isNameOf(setup: string, filter: string): boolean {
  return filter === setup || filter === `${setup}/`
}

function noteOnSamples(all: readonly ScenarioInfo[], filter: string, flags: FilterFlags): string[] {
  if (flags.hasManifestsFlag || flags.samples || !hasOwnScenarios(all)) return []
  const preferred = preferredMatches(all, filter, flags)
  if (preferred.every(({ isSample }) => isSample)) return [onlySamplesNote(filter)]
  const isLeftOut = (info: ScenarioInfo): boolean =>
    info.isSample === true && !info.options.onlyAsked && !preferred.includes(info)
  return matchesOf(all, filter).some(isLeftOut)
    ? [`${filter} means your own scenarios. For zonefall's samples that it matches, add --samples.`]
    : []
}

function onlySamplesNote(what: string): string {
  return `${what} matches none of your own scenarios, so it means zonefall's samples.`
}

function notesOnUnusedTags(selected: readonly ScenarioInfo[], tags: readonly string[]): string[] {
  return tags
    .filter((tag) => !selected.some(({ options }) => options.tags.includes(tag)))
    .map(
      (tag) =>
        `The tag ${tag} chooses nothing, because the tier or a filter leaves out its scenarios.`,
    )
}
