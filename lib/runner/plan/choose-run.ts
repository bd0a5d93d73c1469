import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { PreflightError } from '../../base/model/errors.ts'
import { firstDifference, type RunOptions } from '../../base/model/run-options.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { randomLetters } from '../../base/std/ids.ts'
import { firstFew } from '../../base/std/list-of.ts'
import type { TargetOptions } from '../project/choose-target.ts'
import { currentProject } from '../project/project.ts'
import { setupsOf } from '../project/setup-manifests.ts'
import { selectShard, type Shard } from '../project/shard.ts'
import { projectsBelow, unreadFiles } from '../project/unread-files.ts'
import { fitToZones } from '../project/zone-turns.ts'
import { findResumable, type Resumable } from '../results/parts/resume.ts'
import { checkRequired } from './check-options.ts'
import { answersFirst, chooseScenarios, isBare, withHold } from './choose-scenarios.ts'
import { type FoundOptions, findOptions, type OptionFlags } from './find-options.ts'
import type { PlannedRun } from './planned-run.ts'
import { notesOnLoads } from './check-loads.ts'
import { notesOnCatchUp } from './catch-up-notes.ts'
import { notesOnSizes } from './check-sizes.ts'
import { chooseSearches, withSearchTimes } from './searches.ts'
import { notesOnLeftOutDatabases } from './suites.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { trialFlags } from '../../base/model/trial-kinds.ts'

/** What the command line and the settings ask of a run. */
export interface RunRequest extends OptionFlags {
  readonly out: string
  readonly seed?: string
  readonly shard?: Shard
  /** A run's id, or true for the newest run. */
  readonly resume?: string | true
}

export interface ChosenRun
  extends Omit<PlannedRun, 'target'>, Omit<FoundOptions, 'options' | 'operators'> {
  /** The limits of the resumed run's faults. */
  readonly reach?: Pick<TargetOptions, 'nodeGroups' | 'maxBlastRadius'>
}

/**
 * The scenarios, options and seed of a run.
 *
 * @throws PreflightError for options that can't be used, or that contradict the resumed run
 */
export function chooseRun(known: readonly ScenarioInfo[], request: RunRequest): Promise<ChosenRun> {
  return (request.resume === undefined ? newRun : resumedRun)(known, request)
}

async function newRun(known: readonly ScenarioInfo[], asked: RunRequest): Promise<ChosenRun> {
  const { selected: all, notes, existing, ...choice } = chooseScenarios(known, asked)
  const request = existing === undefined ? asked : { ...asked, existing, manifests: {} }
  if (isBare(request) && all.every(({ isSample }) => isSample)) refuseUnreadFiles()
  const { shard } = request
  const searches = chooseSearches(all, request)
  const timed = withSearchTimes(all, searches)
  const selected = shard ? selectShard(timed, shard, choice.answersFor) : timed
  checkRequired(request.require ?? [], known)
  const found = await findOptions(request, selected, searches)
  return {
    ...found,
    selected,
    seed: request.seed ?? randomLetters(8),
    options: { ...choice, ...found.options, ...(shard && { shard: { ...shard, all: [...all] } }) },
    notes: [
      ...notes,
      ...notesOnLeftOutDatabases(all, request),
      ...notesOnLoads(selected, found.options),
      ...(await notesOnSizes(found.options)),
      ...notesOnCatchUp(selected, found.options),
      ...found.notes,
    ],
  }
}

/** The samples must not pass in place of scenarios that only have a wrong name or place. */
export function refuseUnreadFiles(): void {
  const { root } = currentProject()
  if (unreadFiles(root).length > 0) {
    throw new PreflightError('This project has scenario files, but none that zonefall reads.', {
      hint: "Rename or move them, as the notes say. To run zonefall's samples, add --samples.",
    })
  }
  const below = projectsBelow(root)
  if (below.length > 0) {
    throw new PreflightError(
      `Your scenarios or settings are not here, but in ${firstFew(below, 3)}.`,
      {
        hint: "Call zonefall from there. To run zonefall's samples, add --samples.",
      },
    )
  }
}

/** Options that decide verdicts come from the resumed run. They may be repeated, but not changed. */
async function resumedRun(known: readonly ScenarioInfo[], request: RunRequest): Promise<ChosenRun> {
  const name = request.resume === true ? undefined : request.resume
  const resumed = await findResumable(resolve(request.out), known, name)
  const { summary, unfinished, options: earlier } = resumed
  // These three are never inherited.
  const { timeLimitMs: _timeLimitMs, operators: _operators, sabotage: _sabotage, ...kept } = earlier
  const { existingAsked } = kept
  const manifests = { ...kept.manifests, ...(existingAsked === undefined && request.manifests) }
  if (!Object.values(manifests).every((path) => existsSync(path))) {
    throw new PreflightError(`The manifests of run ${summary.runId} are gone.`, {
      hint: 'Give them again with --manifests. zonefall keeps no copy of a pipe or a rendered chart.',
    })
  }
  const { kind, context, scope } = summary.target
  if (request.target !== kind || (kind !== 'lab' && request.context !== context)) {
    throw new PreflightError(`Run ${summary.runId} had another target.`, {
      hint: `Resume it with --target ${kind}${kind === 'lab' ? '' : ` --context ${shellWord(context)}`}.`,
    })
  }
  const same = { ...(existingAsked !== undefined && { existing: existingAsked }), ...request }
  const found = await findOptions(
    { require: kept.require, rate: kept.rate, size: kept.size, ...same, manifests },
    unfinished,
    kept.searches,
  )
  const options: RunOptions = { ...kept, ...found.options, resumes: summary.runId }
  const difference =
    otherChoice(known, same, resumed) ??
    firstDifference('resume', [earlier, options], setupsOf(unfinished))
  if (difference !== undefined) {
    throw new PreflightError(
      `Run ${summary.runId} can't be resumed like this: the runs would differ in ${difference}.`,
      { hint: 'Repeat its options, name another run after --resume, or start a new run.' },
    )
  }
  const reach = scope && {
    nodeGroups: scope.nodeGroups,
    maxBlastRadius: request.maxBlastRadius ?? scope.maxBlastRadius,
  }
  return {
    ...found,
    selected: withSearchTimes(
      withHold(answersFirst(unfinished, options.answersFor), options),
      options.searches,
    ),
    // Another name of the same database must not keep the runs from being merged.
    options: { ...options, ...(existingAsked !== undefined && { existingAsked }) },
    seed: summary.seed,
    ...(reach && { reach }),
  }
}

/** What a request chooses differently from the run that it resumes, apart from the options. */
function otherChoice(
  known: readonly ScenarioInfo[],
  request: RunRequest,
  { summary, options }: Resumable,
): string | undefined {
  const { shard, zone } = options
  const { scope, zones } = summary.target
  const ids = (scenarios: readonly { readonly id: string }[]): string[] =>
    scenarios.map(({ id }) => id).toSorted()
  const all = shard?.all ?? summary.results
  const { filters, tier, tags, samples, title } = request
  const again = {
    ...request,
    ...trialFlags((option) => options[option]),
    ...(zone !== undefined && { zone }),
  }
  const chooses = filters.length > 0 || (tier ?? tags ?? samples ?? title) !== undefined
  const repeated = chooses ? fitToZones(chooseScenarios(known, again).selected, zones) : all
  const stillAllowed = scope?.nodeGroups.filter(
    (group) => request.settings?.nodeGroups?.includes(group) ?? true,
  )
  const compared: Readonly<Record<string, readonly [unknown, unknown]>> = {
    'the scenarios': [ids(all), ids(repeated)],
    '--shard': [{ ...shard }, { ...shard, ...request.shard }],
    '--seed': [summary.seed, request.seed ?? summary.seed],
    '--node-groups': [
      scope?.nodeGroups.toSorted(),
      (request.nodeGroups ?? stillAllowed)?.toSorted(),
    ],
  }
  return Object.entries(compared).find(([, [then, now]]) => !isDeepStrictEqual(then, now))?.[0]
}
