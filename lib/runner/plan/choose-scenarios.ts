import { PreflightError } from '../../base/model/errors.ts'
import { EXISTING_SETUP } from '../../base/model/existing-database.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import { asksAboutZoneLoss, type ScenarioInfo } from '../../base/model/scenario.ts'
import { samplesLeftOutNote } from '../../base/wording/samples.ts'
import type { TargetOptions } from '../project/choose-target.ts'
import { fileStem } from '../project/collect.ts'
import { findMatches, matchesOf } from '../project/filters.ts'
import { isInTier, selectZoneLoss } from '../project/select.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { firstTurns, LAB_ZONES, turnOf } from '../project/zone-turns.ts'
import { defaultExisting, existingSetups, folderOfExisting, resolveExisting } from './discover.ts'
import {
  type Filtered,
  type FilterFlags,
  hasOwnScenarios,
  isNameOf,
  lacksFlag,
  readFilters,
} from './read-filters.ts'
import { wholeSuitesOf } from './suites.ts'
import { OPTIONAL_KINDS } from '../../base/model/trial-kinds.ts'

/** The options that choose scenarios. */
export interface Params extends FilterFlags, Partial<Pick<TargetOptions, 'target'>> {
  readonly keepGoing?: true
  readonly quick?: true
  readonly zone?: string
  /** In milliseconds. */
  readonly hold?: number
}

export interface Choice extends Filtered {
  /** Whether the run answers if databases survive the loss of a zone. */
  readonly asksZoneLoss?: true
  /** The setups about which it answers, if it also has scenarios that count in no answer. */
  readonly answersFor?: readonly string[]
  /** The running database that it tests, as `--existing` would name it. */
  readonly existing?: string
  /** How many samples fit the tier and the tags, but gave way to the project's own scenarios. */
  readonly samplesLeftOut?: number
}

/** Whether the command line leaves the choice to the project. */
export function isBare(params: Params): boolean {
  const { filters, tier, tags = [], samples, title, existing, hasManifestsFlag } = params
  return (
    filters.length + tags.length === 0 &&
    (tier ?? samples ?? title ?? existing) === undefined &&
    !hasManifestsFlag
  )
}

/**
 * Chooses the scenarios of a run. Without any choice, these are the project's suites, or the smoke
 * tier if it has nothing of its own. Manifests alone choose the test whether their database survives
 * the loss of a zone.
 *
 * @throws PreflightError if no scenario is left, and for options of the zone test without this test
 */
export function chooseScenarios(all: readonly ScenarioInfo[], params: Params): Choice {
  const { keepGoing, zone, hold, quick } = params
  const choice =
    isBare(params) && hasOwnScenarios(all) ? chooseSuites(all, params) : chooseAsked(all, params)
  const asked = OPTIONAL_KINDS.map(({ flag }) => flag).filter(({ option }) => params[option])
  const harmful = asked.find((flag) => 'notForExisting' in flag)
  if (harmful && choice.existing !== undefined) {
    throw new PreflightError(
      `${harmful.name} ${harmful.notForExisting}, so it is not for --existing.`,
      { hint: 'Let the run deploy the database, with -f PATH.' },
    )
  }
  const flags = Object.entries({
    '--keep-going': keepGoing,
    '--zone': zone,
    '--quick': quick,
  })
  const [flag = asked[0]?.name] = flags.find(([, value]) => value !== undefined) ?? []
  if (flag !== undefined && !choice.selected.some(({ options }) => options.eachZone)) {
    throw new PreflightError(`${flag} is for the test of each zone, which is not chosen.`, {
      hint: 'Use --manifests PATH without a filter, tier or tags, or a filter like cassandra/each-zone.',
    })
  }
  if (hold !== undefined && !choice.selected.some(hasFaults))
    throw new PreflightError('--hold is for faults, and no chosen scenario has one.')
  const selected = zone === undefined ? choice.selected : firstTurns(choice.selected, 1)
  const lost = choice.selected.find(
    (info) => params.filters.includes(info.id) && !selected.includes(info),
  )
  if (lost)
    throw new PreflightError(`With --zone there is only one outage, so ${lost.id} can't run.`)
  const ordered = answersFirst(selected, choice.answersFor)
  return { ...choice, selected: withHold(ordered, { holdMs: hold, quick }) }
}

function hasFaults({ options: { eachZone, faults = [] } }: ScenarioInfo): boolean {
  return eachZone ?? faults.length > 0
}

/** The trials must get a fresh deployment, not one that another scenario has changed. */
export function answersFirst(
  selected: readonly ScenarioInfo[],
  answersFor: readonly string[] = [],
): ScenarioInfo[] {
  const answering = new Set(
    selected
      .filter((info) => answersFor.includes(setupOfId(info.id)) && asksAboutZoneLoss(info))
      .map(({ file }) => file),
  )
  return selected.toSorted((a, b) => Number(answering.has(b.file)) - Number(answering.has(a.file)))
}

/** What the long outage adds to a trial, with Kubernetes' usual timers. */
const LONG_OUTAGE_SECONDS = 300

/**
 * Adds `--hold` and the long outage to the scenarios' times, from which all estimates are made.
 * With `--quick`, a partition usually takes the place of the last outage.
 */
export function withHold(
  selected: readonly ScenarioInfo[],
  {
    holdMs = 0,
    quick,
  }: { readonly holdMs?: number | undefined; readonly quick?: true | undefined },
): ScenarioInfo[] {
  // The target's zones aren't known yet. Most have three.
  const usual = firstTurns(selected, LAB_ZONES.length).filter((info) => turnOf(info) > 0)
  const withPartition = new Set(
    selected
      .filter(({ options }) => options.eachZone && options.faults?.includes('zone-partition'))
      .map(({ file }) => file),
  )
  return selected.map((info) => {
    if (quick && turnOf(info) === LAB_ZONES.length && withPartition.has(info.file)) {
      return { ...info, options: { ...info.options, typicalSeconds: 0 } }
    }
    const isLong = !quick && info === usual.findLast(({ file }) => file === info.file)
    const seconds = Math.max(Math.ceil(holdMs / 1000), isLong ? LONG_OUTAGE_SECONDS : 0)
    if (!hasFaults(info) || seconds === 0) return info
    return heldLonger(info, seconds)
  })
}

/** Adds the time by which a scenario's fault is prolonged to its estimates. */
export function heldLonger(info: ScenarioInfo, seconds: number): ScenarioInfo {
  const held = { ...info, heldSeconds: (info.heldSeconds ?? 0) + seconds }
  const { typicalSeconds: declared } = info.options
  if (declared === undefined) return held
  return { ...held, options: { ...info.options, typicalSeconds: declared + seconds } }
}

/**
 * The suites of a project, in one run. A running database shares no run with another database,
 * because only as a neighbour is it protected from the other's faults.
 */
function chooseSuites(all: readonly ScenarioInfo[], params: Params): Choice {
  const { settings = {}, target } = params
  const suites = wholeSuitesOf(all, settings)
  const isLabBusy = target === 'lab' && suites.some((suite) => suite.existing === undefined)
  const existing = isLabBusy ? undefined : onlyRunningDatabase(params)
  const chosen = suites.filter((suite) => suite.existing === existing)
  const inSuites = new Set(suites.flatMap(({ scenarios }) => scenarios))
  const unlisted = all.filter((info) => !info.isSample && !inSuites.has(info))
  const files = [...new Set(unlisted.map(({ file }) => fileStem(file)))].join(', ')
  const notes = [
    // `notesOnLeftOutDatabases` names the tests of each zone.
    ...suites
      .filter((suite) => !chosen.includes(suite) && suite.answersFor === undefined)
      .map(
        ({ name, args }) =>
          `This run leaves out the suite "${name}", because a running database needs a run of its own: npx zonefall run ${args}`,
      ),
    ...(unlisted.length === 0
      ? []
      : [`Some scenarios of ${files} are in no suite, so only a filter chooses them.`]),
  ]
  if (chosen.length === 0) {
    throw new PreflightError('This project has no database and no nightly scenario to test here.', {
      hint: [...notes, "To run zonefall's samples, add --samples."].join('\n  '),
    })
  }
  const selected = all.filter(
    (info) => !lacksFlag(info, params) && chosen.some(({ scenarios }) => scenarios.includes(info)),
  )
  const answered = chosen.flatMap(({ answersFor }) => answersFor ?? [])
  return {
    selected,
    tier: answered.length > 0 ? 'full' : 'nightly',
    notes,
    ...answering(selected, answered),
    ...(existing !== undefined && { existing }),
  }
}

/** The running database of a config file that has no manifests, and is meant for this target. */
function onlyRunningDatabase({
  settings = {},
  manifests = {},
  target,
}: Params): string | undefined {
  const isMeant = [undefined, target].includes(settings.target)
  return isMeant && Object.keys(manifests).length === 0 ? defaultExisting(settings) : undefined
}

/** What the filters, tier, tags, title, manifests or running database of a command choose. */
export function chooseAsked(all: readonly ScenarioInfo[], params: Params): Choice {
  const choice = chooseWithTitle(all, params)
  const samplesLeftOut = countSamplesLeftOut(all, choice, params)
  if (samplesLeftOut === 0) return choice
  return { ...choice, samplesLeftOut, notes: [...choice.notes, samplesLeftOutNote(samplesLeftOut)] }
}

/** Until 0.4.0, a tier or a tag chose the samples too. Such a command must not shrink in silence. */
function countSamplesLeftOut(
  all: readonly ScenarioInfo[],
  { selected, existing }: Choice,
  { filters, tier, tags = [], title, samples }: Params,
): number {
  if (samples || existing !== undefined || (tier === undefined && tags.length === 0)) return 0
  if (!hasOwnScenarios(all)) return 0
  const matching = filters.length === 0 ? all : filters.flatMap((one) => findMatches(all, one))
  const highest = tier ?? (filters.length > 0 || title ? 'full' : 'smoke')
  return [...new Set(matching)]
    .filter((info) => info.isSample && !info.options.onlyAsked && !selected.includes(info))
    .filter((info) => isInTier(info, highest))
    .filter(({ options }) => tags.length === 0 || tags.some((tag) => options.tags.includes(tag)))
    .filter((info) => !title || matchesTitle(title, info)).length
}

function matchesTitle(pattern: RegExp, { id, title }: ScenarioInfo): boolean {
  return pattern.test(id) || pattern.test(title)
}

function chooseWithTitle(all: readonly ScenarioInfo[], { title, ...params }: Params): Choice {
  if (title === undefined) return chooseWithoutTitle(all, params)
  // Like a filter, a title looks in every tier.
  const isOwnChoice = params.existing !== undefined || params.hasManifestsFlag
  const wide = chooseWithoutTitle(all, isOwnChoice ? params : { tier: 'full', ...params })
  const selected = wide.selected.filter((info) => matchesTitle(title, info))
  if (selected.length === 0) {
    throw new PreflightError(`No chosen scenario has a title or an id that matches ${title}.`, {
      hint: 'npx zonefall list shows the titles.',
    })
  }
  const dropped = params.filters.find(
    (filter) => findMatches(wide.selected, filter)[0] && !findMatches(selected, filter)[0],
  )
  if (dropped !== undefined) {
    throw new PreflightError(`No scenario of the filter ${dropped} matches ${title}.`, {
      hint: 'Omit that filter, or add another -t for it.',
    })
  }
  const { tier, notes, existing } = wide
  // A part of the scenarios gives no answer about the loss of a zone.
  return selected.length === wide.selected.length
    ? wide
    : { selected, tier, notes, ...(existing !== undefined && { existing }) }
}

function chooseWithoutTitle(all: readonly ScenarioInfo[], params: Params): Choice {
  const { filters, tier, tags = [], samples, manifests = {} } = params
  const existing = isBare(params) ? onlyRunningDatabase(params) : namedRunningDatabase(all, params)
  if (existing !== undefined) return { ...chooseFor(existing, all, params), existing }
  const given = Object.keys(manifests)
  if (given.length > 0 && filters.length + tags.length === 0 && (tier ?? samples) === undefined) {
    return chooseZoneLoss(all, given, params)
  }
  const choice = withAnswers(all, readFilters(all, params), params)
  if (!params.hasManifestsFlag || filters.length > 0 || choice.asksZoneLoss) return choice
  const note =
    'This run leaves out the test of each zone. To run it, pass -f without --tier, --tags or --samples.'
  return { ...choice, notes: [...choice.notes, note] }
}

/** A running database without a folder of scenarios is in no id, but its name is a filter too. */
function namedRunningDatabase(all: readonly ScenarioInfo[], params: Params): string | undefined {
  const { existing, filters, settings, hasManifestsFlag } = params
  if (existing !== undefined || hasManifestsFlag) return existing
  return existingSetups(settings).find(
    (setup) =>
      filters.some((filter) => isNameOf(setup, filter)) &&
      folderOfExisting(all, setup) === EXISTING_SETUP,
  )
}

function chooseFor(existing: string, all: readonly ScenarioInfo[], params: Params): Choice {
  const { setup } = resolveExisting(existing, params.settings)
  const folder = folderOfExisting(all, setup)
  const isInFolder = ({ id }: ScenarioInfo): boolean => setupOfId(id) === folder
  const filters = params.filters.map((filter) => (isNameOf(setup, filter) ? folder : filter))
  const other = filters.find((filter) => !matchesOf(all, filter).some(isInFolder))
  if (other !== undefined) {
    throw new PreflightError(
      `--existing runs only scenarios of ${folder}/, and none matches ${other}.`,
      { hint: 'Omit the filter. The other scenarios deploy their own database.' },
    )
  }
  if (filters.length === 0) return chooseZoneLoss(all, [folder], params)
  // The trials are the user's, even if they are in zonefall's folder.
  const own = all.filter(isInFolder).map(({ isSample: _isSample, ...info }) => info)
  return withAnswers(own, readFilters(own, { ...params, filters, existing }), params)
}

function chooseZoneLoss(
  all: readonly ScenarioInfo[],
  setups: readonly string[],
  params: Params,
): Choice {
  const selected = selectZoneLoss(all, setups).filter((info) => !lacksFlag(info, params))
  return { selected, tier: 'full', notes: [], asksZoneLoss: true }
}

/** A run answers about the databases whose trials it has, unless it has only some trials of one. */
function withAnswers(all: readonly ScenarioInfo[], filtered: Filtered, params: Params): Choice {
  const trials = filtered.selected.filter(({ options }) => options.eachZone)
  const files = new Set(trials.map(({ file }) => file))
  const isWhole = all.every(
    (info) =>
      !info.options.eachZone ||
      !files.has(info.file) ||
      lacksFlag(info, params) ||
      trials.includes(info),
  )
  return { ...filtered, ...answering(filtered.selected, isWhole ? setupsOf(trials) : []) }
}

function answering(
  selected: readonly ScenarioInfo[],
  setups: readonly string[],
): Pick<Choice, 'asksZoneLoss' | 'answersFor'> {
  if (setups.length === 0) return {}
  const hasOthers = selected.some(
    (info) => !asksAboutZoneLoss(info) || !setups.includes(setupOfId(info.id)),
  )
  return { asksZoneLoss: true, ...(hasOthers && { answersFor: setups }) }
}
