import { hash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { accessOf, type Settings } from '../config/settings.ts'
import { definitionsOption } from '../../discovery/recognition/known-databases.ts'
import { discoveryText } from '../../discovery/existing/describe.ts'
import type { Goals } from '../../verdict/scenario/goals.ts'
import { findResumable } from '../results/parts/resume.ts'
import { selectShard, type Shard } from '../project/shard.ts'
import type { RunOptions } from '../run/records.ts'
import { givenImages } from '../project/substituted-images.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { fitToZones } from '../project/zone-turns.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { manifestChanges, readManifests } from '../project/manifests.ts'
import { currentProject, databaseNames } from '../project/project.ts'
import { randomLetters } from '../../base/std/ids.ts'
import { checkManifests, checkRequired } from './check-options.ts'
import { chooseScenarios, type Params, withHold } from './choose-scenarios.ts'
import type { TargetOptions } from '../project/choose-target.ts'
import { chooseOperators, type OperatorFlags } from '../project/choose-operators.ts'
import { workloadsOfOperators } from '../../cluster/manifests/given-operators.ts'
import { discoverFor, foundIn, withoutExisting } from './discover.ts'
import { durationMs } from '../../base/std/duration.ts'
import type { PlannedRun } from './planned-run.ts'
import { tellOnce } from '../project/notices.ts'
import { notesOnLeftOutDatabases } from './suites.ts'
import { notesOnUnusedSettings } from './unused-settings.ts'
import { copyOptions } from '../project/copies.ts'

/** What the command line and the settings ask of a run. */
export interface RunRequest extends TargetOptions, Params, OperatorFlags {
  readonly out: string
  readonly require?: string[]
  readonly seed?: string
  readonly fresh?: true
  readonly timeLimit?: number
  readonly parallel?: number
  readonly sabotage?: string | undefined
  readonly shard?: Shard
  /** A run's id, or true for the newest run. */
  readonly resume?: string | true
}

type ChosenRun = Pick<PlannedRun, 'selected' | 'options' | 'seed' | 'operators'> & {
  /** The limits of the resumed run's faults. */
  readonly reach?: Pick<TargetOptions, 'nodeGroups' | 'maxBlastRadius'>
}

/**
 * The scenarios, options and seed of a run.
 *
 * @throws PreflightError for options that can't be used, or that contradict the resumed run
 */
export async function chooseRun(
  known: readonly ScenarioInfo[],
  request: RunRequest,
): Promise<ChosenRun> {
  const chosen = await (request.resume === undefined ? newRun : resumedRun)(known, request)
  const { manifests, resumes, operators: earlier } = chosen.options
  const deployed = Object.entries(manifests).filter(([setup]) =>
    setupsOf(chosen.selected).includes(setup),
  )
  const operators = await chooseOperators(request, Object.fromEntries(deployed))
  const workloads = operators && workloadsOfOperators(operators)
  if (resumes !== undefined && !isDeepStrictEqual(earlier, workloads)) {
    throw new PreflightError(`Run ${resumes} can't be resumed like this: it had other operators.`, {
      hint: 'Give the same --operator as then, or start a new run.',
    })
  }
  return workloads
    ? { ...chosen, operators, options: { ...chosen.options, operators: workloads } }
    : chosen
}

async function newRun(known: readonly ScenarioInfo[], request: RunRequest): Promise<ChosenRun> {
  const { selected: all, ...choice } = chooseScenarios(known, request)
  const { shard } = request
  const selected = shard ? selectShard(all, shard) : all
  checkRequired(request.require ?? [], known)
  for (const note of notesOnLeftOutDatabases(all, request)) tellOnce(note)
  return {
    selected,
    seed: request.seed ?? randomLetters(8),
    options: {
      ...choice,
      ...(await optionsOf(request, selected)),
      ...(shard ? { shard: { ...shard, all: [...all] } } : {}),
    },
  }
}

/** Options that decide verdicts come from the resumed run. They may be repeated, but not changed. */
async function resumedRun(known: readonly ScenarioInfo[], request: RunRequest): Promise<ChosenRun> {
  const name = request.resume === true ? undefined : request.resume
  const {
    summary,
    unfinished,
    options: earlier,
  } = await findResumable(resolve(request.out), known, name)
  const { timeLimitMs: _timeLimitMs, ...kept } = earlier
  const manifests = {
    ...kept.manifests,
    ...(kept.existingAsked === undefined && request.manifests),
  }
  if (!Object.values(manifests).every((path) => existsSync(path))) {
    throw new PreflightError(`The manifests of run ${summary.runId} are gone.`, {
      hint: 'Give them again with --manifests. zonefall keeps no copy of a pipe or a rendered chart.',
    })
  }
  const { kind, context, scope } = summary.target
  if (request.target !== kind || (kind !== 'lab' && request.context !== context)) {
    throw new PreflightError(`Run ${summary.runId} had another target.`, {
      hint: `Resume it with --target ${kind}${kind === 'lab' ? '' : ` --context ${context}`}.`,
    })
  }
  const { existing = kept.existingAsked } = request
  const same = { ...request, ...(existing !== undefined && { existing }) }
  const asked = await optionsOf({ require: kept.require, ...same, manifests }, unfinished)
  const options: RunOptions = { ...kept, ...asked, resumes: summary.runId }
  const running = (one: RunOptions): unknown =>
    one.existing ? Object.values(one.existing).map((found) => found.name) : one.existingAsked
  const clients = (one: RunOptions): unknown =>
    setupsOf(unfinished).map((setup) => {
      const access = one.existing?.[setup]?.access ?? one.access?.[setup] ?? {}
      return [
        access.options,
        access.consistency,
        access.writesTo,
        access.readsFrom,
        access.application,
      ]
    })
  const ids = (scenarios: readonly { readonly id: string }[]): string[] =>
    scenarios.map(({ id }) => id).toSorted()
  const all = kept.shard?.all ?? summary.results
  const chooses =
    request.filters.length > 0 || request.tier !== undefined || request.tags !== undefined
  const stillAllowed = scope?.nodeGroups.filter(
    (group) => request.settings?.nodeGroups?.includes(group) ?? true,
  )
  const again = {
    ...same,
    ...(kept.sickZone && { sickZone: true as const }),
    ...(kept.secondFailure && { secondFailure: true as const }),
    ...(kept.zone === undefined ? {} : { zone: kept.zone }),
  }
  const repeated = chooses
    ? fitToZones(chooseScenarios(known, again).selected, summary.target.zones)
    : all
  const compared: Readonly<Record<string, readonly [unknown, unknown]>> = {
    'other scenarios': [ids(all), ids(repeated)],
    'another --shard': [{ ...kept.shard }, { ...kept.shard, ...request.shard }],
    'another --seed': [summary.seed, request.seed ?? summary.seed],
    'another --existing': [running(kept), running(options)],
    'other settings for its clients': [clients(kept), clients(options)],
    'other manifests': [kept.manifestsDigest, options.manifestsDigest],
    'other --node-groups': [
      scope?.nodeGroups.toSorted(),
      (request.nodeGroups ?? stillAllowed)?.toSorted(),
    ],
    'another --zone': [kept.zone, options.zone],
    'another --hold': [kept.holdMs, options.holdMs],
    'no --quick': [kept.quick, options.quick],
    'no --sick-zone': [kept.sickZone, options.sickZone],
    'no --second-failure': [kept.secondFailure, options.secondFailure],
    'other accepted risks': [kept.accept, options.accept],
    'no --keep-going': [kept.keepGoing, options.keepGoing],
    'other goals': [kept.goals, options.goals],
    'another --require': [kept.require, options.require],
    'other --timers': [kept.timers, options.timers],
    'no --unkind': [kept.unkind, options.unkind],
    'another planted defect': [kept.sabotage, request.sabotage],
  }
  for (const [what, [then, now]] of Object.entries(compared)) {
    if (isDeepStrictEqual(then, now)) continue
    throw new PreflightError(`Run ${summary.runId} can't be resumed like this: it had ${what}.`, {
      hint: 'Name another run after --resume, or start a new run.',
    })
  }
  const reach = scope && {
    nodeGroups: scope.nodeGroups,
    maxBlastRadius: request.maxBlastRadius ?? scope.maxBlastRadius,
  }
  const selected = withHold(unfinished, options)
  return { selected, options, seed: summary.seed, ...(reach && { reach }) }
}

async function optionsOf(
  request: RunRequest,
  selected: readonly ScenarioInfo[],
): Promise<Omit<RunOptions, 'tier'>> {
  const { settings = {}, sabotage, timeLimit, parallel, timers, zone, hold } = request
  const discoveries = await discoverFor(selected, request)
  for (const line of Object.values(discoveries).flatMap(discoveryText)) console.error(line)
  const existing = foundIn(discoveries)
  const running = Object.entries(existing)
  const manifests = await checkManifests(
    request.manifests ?? {},
    withoutExisting(selected, existing),
  )
  const tested = Object.keys({ ...manifests, ...existing })
  for (const note of notesOnUnusedSettings(tested, settings)) tellOnce(note)
  return {
    keep: request.keep ?? false,
    manifests,
    ...definitionsOption(),
    databases: {
      ...databaseNames(currentProject()),
      ...Object.fromEntries(running.map(([setup, { database }]) => [setup, database])),
    },
    ...(running.length > 0 && { existing }),
    ...(request.existing !== undefined && { existingAsked: request.existing }),
    givenImages: await givenImages(manifests),
    manifestChanges: await manifestChanges(manifests),
    // The Secrets of a running database are beside it, so nothing must look for them elsewhere.
    access: Object.fromEntries(
      Object.entries(accessOf(settings)).filter(([setup]) => !(setup in existing)),
    ),
    require: request.require ?? [],
    ...(Object.keys(manifests).length === 0 ? {} : { manifestsDigest: await digestOf(manifests) }),
    ...(settings.goals === undefined ? {} : { goals: goalsOf(settings.goals) }),
    ...(request.fresh ? { fresh: true } : {}),
    ...(request.keepGoing ? { keepGoing: true } : {}),
    ...(request.sickZone ? { sickZone: true } : {}),
    ...(request.secondFailure ? { secondFailure: true } : {}),
    ...(request.quick ? { quick: true } : {}),
    ...(settings.accept?.length ? { accept: settings.accept } : {}),
    ...(zone === undefined ? {} : { zone }),
    ...(hold === undefined ? {} : { holdMs: hold }),
    ...(request.unkind ? { unkind: true } : {}),
    ...(timers === undefined ? {} : { timers }),
    ...(sabotage === undefined ? {} : { sabotage }),
    ...(timeLimit === undefined ? {} : { timeLimitMs: timeLimit }),
    ...(parallel === undefined ? {} : { parallel }),
    ...(await copyOptions(manifests, request.target)),
  }
}

/** Leaves out Secrets: charts make new passwords each time, and a digest could give one away. */
async function digestOf(manifests: Readonly<Record<string, string>>): Promise<string> {
  const texts = await Promise.all(
    Object.entries(manifests).map(async ([setup, path]) => {
      const objects = (await readManifests(path)).map(({ object }) => object)
      return JSON.stringify([setup, objects.filter(({ kind }) => kind !== 'Secret')])
    }),
  )
  return hash('sha256', texts.toSorted().join('\n'))
}

function goalsOf({ rto, rpo }: NonNullable<Settings['goals']>): Goals {
  return {
    ...(rto === undefined ? {} : { rtoMs: durationMs(rto) }),
    ...(rpo === undefined ? {} : { rpoMs: rpo === 0 ? 0 : durationMs(rpo) }),
  }
}
