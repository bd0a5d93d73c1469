import { basename } from 'node:path'
import { shippedSetups } from '../../discovery/recognition/known-databases.ts'
import { fileStem } from '../project/collect.ts'
import { selectScenarios, selectZoneLoss } from '../project/select.ts'
import { firstTurns, LAB_ZONES, turnOf } from '../project/zone-turns.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { EXISTING_SETUP } from '../../base/model/existing-database.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import {
  type ScenarioInfo,
  type Tier,
  isSecondFailureTrial,
  isSickZoneTrial,
} from '../../base/model/scenario.ts'
import { prefer } from '../../base/std/prefer.ts'
import { type ExistingFlags, resolveExisting } from './discover.ts'

/** The options of the zone test. */
export interface ZoneTestFlags {
  readonly keepGoing?: true
  readonly quick?: true
  readonly sickZone?: true
  readonly secondFailure?: true
  readonly zone?: string
  /** In milliseconds. */
  readonly hold?: number
}

/** The options that choose scenarios. */
export interface Params extends ZoneTestFlags, ExistingFlags {
  readonly filters: readonly string[]
  readonly tier?: Tier
  readonly tags?: readonly string[]
  /** The user's manifests, by the name of the setup that they replace. */
  readonly manifests?: Readonly<Record<string, string>>
  /** Set if the command line names the manifests. Those of the config file narrow no filter. */
  readonly hasManifestsFlag?: boolean
  /** What `-f` gave without a name. For a chart, `manifests` has only a rendered copy. */
  readonly unnamedPaths?: readonly string[]
}

export interface Choice {
  readonly selected: readonly ScenarioInfo[]
  readonly tier: Tier
  /** Whether the run answers if these databases survive the loss of a zone. */
  readonly asksZoneLoss?: true
}

/**
 * Chooses scenarios. A filter chooses from all tiers. Manifests without a filter, tier or tags choose
 * the test whether this database survives the loss of a zone. The default is the smoke tier.
 *
 * @throws PreflightError if no scenario is left, and for options of the zone test without this test
 */
export function chooseScenarios(all: readonly ScenarioInfo[], params: Params): Choice {
  const { keepGoing, zone, hold, quick, sickZone, secondFailure } = params
  if (secondFailure && params.existing !== undefined) {
    throw new PreflightError(
      '--second-failure deletes pods and volumes, so it is not for --existing.',
      {
        hint: 'Let the run deploy the database, with -f PATH.',
      },
    )
  }
  const isLeftOut = (info: ScenarioInfo): boolean =>
    (isSickZoneTrial(info) && !sickZone) || (isSecondFailureTrial(info) && !secondFailure)
  const known = all.filter((info) => !isLeftOut(info) || params.filters.includes(info.id))
  const choice =
    params.existing === undefined
      ? choose(known, params)
      : chooseFor(params.existing, known, params)
  const flags = Object.entries({
    '--keep-going': keepGoing,
    '--zone': zone,
    '--hold': hold,
    '--quick': quick,
    '--sick-zone': sickZone,
    '--second-failure': secondFailure,
  })
  const [flag] = flags.find(([, value]) => value !== undefined) ?? []
  if (flag !== undefined && !choice.selected.some(({ options }) => options.eachZone)) {
    throw new PreflightError(`${flag} is for the test of each zone, which is not chosen.`, {
      hint: 'Use --manifests PATH without a filter, tier or tags, or a filter like cassandra/each-zone.',
    })
  }
  const selected = zone === undefined ? choice.selected : firstTurns(choice.selected, 1)
  return { ...choice, selected: withHold(selected, { holdMs: hold, quick }) }
}

/** What the long outage adds to a trial, with Kubernetes' usual timers. */
const LONG_OUTAGE_SECONDS = 300

/**
 * Adds `--hold` and the long outage to the trials' times, from which all estimates are made.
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
    if (!info.options.eachZone || seconds === 0) return info
    const typicalSeconds = (info.options.typicalSeconds ?? 0) + seconds
    return { ...info, options: { ...info.options, typicalSeconds } }
  })
}

/** A running database gets the scenarios of its setup's folder, or else the test of each zone. */
function chooseFor(existing: string, known: readonly ScenarioInfo[], params: Params): Choice {
  const { setup } = resolveExisting(existing, params.settings)
  const inFolder = (name: string): ScenarioInfo[] =>
    known.filter(({ id }) => setupOfId(id) === name)
  const hasOwn = inFolder(setup).length > 0 && shippedSetups().every((shipped) => shipped !== setup)
  const folder = hasOwn ? setup : EXISTING_SETUP
  const other = params.filters.find(
    (filter) => !inFolder(folder).some(({ id, file }) => `${id} ./${file}`.includes(filter)),
  )
  if (other !== undefined) {
    throw new PreflightError(
      `--existing runs only scenarios of ${folder}/, and none matches ${other}.`,
      {
        hint: 'Omit the filter. The other scenarios deploy their own database.',
      },
    )
  }
  if (params.filters.length > 0) return choose(inFolder(folder), params)
  return { selected: selectZoneLoss(known, [folder]), tier: 'full', asksZoneLoss: true }
}

function choose(
  known: readonly ScenarioInfo[],
  { filters, tier, tags = [], manifests = {}, hasManifestsFlag, existing }: Params,
): Choice {
  const own = Object.keys(manifests)
  if (own.length > 0 && filters.length === 0 && tier === undefined && tags.length === 0) {
    return { selected: selectZoneLoss(known, own), tier: 'full', asksZoneLoss: true }
  }
  const effective = tier ?? (filters.length > 0 ? 'full' : 'smoke')
  const isAsked = ({ id, file, options }: ScenarioInfo, filter: string): boolean =>
    filter === id ||
    (options.eachZone === true &&
      (setupOfId(id) !== EXISTING_SETUP ||
        existing !== undefined ||
        filter.includes(EXISTING_SETUP)) &&
      filter.includes(basename(fileStem(file))) &&
      [id, `./${file}`].some((name) => name.includes(filter)))
  const usual = known.filter(
    (info) => !info.options.onlyAsked || filters.some((filter) => isAsked(info, filter)),
  )
  const matching = selectScenarios(usual, { filters, tier: effective, tags })
  const selected =
    hasManifestsFlag && filters.length > 0 ? preferSetups(own, matching, usual, filters) : matching
  // Some of the trials give no answer, and neither does a run with other scenarios.
  const files = new Set(selected.map(({ file }) => file))
  const isZoneTest =
    selected.every(({ options }) => options.eachZone) &&
    known.every(
      (info) => !info.options.eachZone || !files.has(info.file) || selected.includes(info),
    )
  return { selected, tier: effective, ...(isZoneTest && { asksZoneLoss: true }) }
}

/** A filter that matches scenarios of these setups chooses no others. */
function preferSetups(
  setups: readonly string[],
  selected: readonly ScenarioInfo[],
  all: readonly ScenarioInfo[],
  filters: readonly string[],
): ScenarioInfo[] {
  const meant = filters.flatMap((filter) =>
    prefer(
      selectScenarios(all, { filters: [filter], tier: 'full', tags: [] }).filter((info) =>
        selected.includes(info),
      ),
      ({ id }) => setups.includes(setupOfId(id)),
    ),
  )
  return selected.filter((info) => meant.includes(info))
}
