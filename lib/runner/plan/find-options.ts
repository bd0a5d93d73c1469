import { hash } from 'node:crypto'
import { parseSize } from '../../base/model/fill.ts'
import { optionsOfFlags, type RunOptions } from '../../base/model/run-options.ts'
import { DEFAULT_RATE } from '../../base/model/rate.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { durationMs } from '../../base/std/duration.ts'
import {
  type GivenOperators,
  workloadsOfOperators,
} from '../../cluster/manifests/given-operators.ts'
import { definitionsOption } from '../../discovery/recognition/known-databases.ts'
import type { Goals } from '../../verdict/goals.ts'
import { accessOf, type Settings } from '../config/settings.ts'
import { chooseOperators, type OperatorFlags } from '../project/choose-operators.ts'
import type { TargetOptions } from '../project/choose-target.ts'
import { copyOptions } from '../project/copies.ts'
import { manifestChanges, readManifests, readSchemas } from '../project/manifests.ts'
import { currentProject, databaseNames } from '../project/project.ts'
import { manifestsFor, setupsOf } from '../project/setup-manifests.ts'
import { imageChoice } from '../project/image-choice.ts'
import { givenImages } from '../project/substituted-images.ts'
import { checkManifests } from './check-options.ts'
import type { Params } from './choose-scenarios.ts'
import { type Discoveries, discoverFor, foundIn, withoutExisting } from './discover.ts'
import { notesOnUnusedSettings } from './unused-settings.ts'

/** The flags and settings from which a run's options are made. */
export interface OptionFlags extends TargetOptions, Omit<Params, 'target'>, OperatorFlags {
  readonly require?: string[]
  readonly timeLimit?: number
  readonly parallel?: number
  readonly rate?: number | undefined
  readonly headroom?: true | undefined
  readonly size?: number | undefined
  readonly sabotage?: string | undefined
}

export interface FoundOptions {
  readonly options: Omit<RunOptions, 'tier'>
  readonly operators: GivenOperators | undefined
  /** The databases that already run. */
  readonly discoveries: Discoveries
  /** Sentences about what the run leaves out. */
  readonly notes: readonly string[]
}

/**
 * Finds the databases, manifests and operators of these scenarios, and makes a run's options.
 *
 * @throws PreflightError if one of them can't be used
 */
export async function findOptions(
  request: OptionFlags,
  selected: readonly ScenarioInfo[],
  searches: readonly string[] = [],
): Promise<FoundOptions> {
  const { settings = {}, sabotage } = request
  const discoveries = await discoverFor(selected, request)
  const existing = foundIn(discoveries)
  const { databases = {} } = settings
  // A search begins at a stated rate, so the default one counts as that.
  const toBeginAt = (setup: string): number | undefined =>
    searches.some((id) => setupOfId(id) === setup) ? DEFAULT_RATE : undefined
  const rates = bySetup(
    selected,
    (setup) => request.rate ?? databases[setup]?.rate ?? toBeginAt(setup),
  )
  const sizes = bySetup(
    selected,
    (setup) => request.size ?? parseSize(databases[setup]?.size ?? ''),
  )
  const running = Object.entries(existing).map(([setup, found]) => {
    const rate = rates[setup]
    return [setup, rate === undefined ? found : { ...found, rate }] as const
  })
  const manifests = await checkManifests(
    request.manifests ?? {},
    withoutExisting(selected, existing),
  )
  const operators = await chooseOperators(request, manifestsFor(selected, manifests))
  const options: FoundOptions['options'] = {
    keep: false,
    require: [],
    ...optionsOfFlags(request),
    manifests,
    ...definitionsOption(),
    databases: {
      ...databaseNames(currentProject()),
      ...Object.fromEntries(running.map(([setup, { database }]) => [setup, database])),
    },
    ...(running.length > 0 && { existing: Object.fromEntries(running) }),
    givenImages: await givenImages(manifests),
    ...(request.target === 'lab' && imageChoice(settings) === 'own' && { ownImages: true }),
    manifestChanges: await manifestChanges(manifests),
    // The Secrets of a running database are beside it, so nothing must look for them elsewhere.
    access: Object.fromEntries(
      Object.entries(accessOf(settings)).filter(([setup]) => !(setup in existing)),
    ),
    ...(Object.keys(manifests).length > 0 && { manifestsDigest: await digestOf(manifests) }),
    ...(operators && { operators: workloadsOfOperators(operators) }),
    ...(Object.keys(rates).length > 0 && { rates }),
    ...(searches.length > 0 && { searches }),
    ...(Object.keys(sizes).length > 0 && { sizes }),
    ...(settings.goals && { goals: goalsOf(settings.goals) }),
    ...(settings.accept?.length ? { accept: settings.accept } : {}),
    ...(sabotage !== undefined && { sabotage }),
    ...(await copyOptions(manifests, request.target)),
  }
  const notes = notesOnUnusedSettings(Object.keys({ ...manifests, ...existing }), settings)
  return { options, operators, discoveries, notes }
}

/** The values of the chosen setups that have one. */
function bySetup(
  selected: readonly ScenarioInfo[],
  valueOf: (setup: string) => number | undefined,
): Record<string, number> {
  const values = setupsOf(selected).flatMap((setup) => {
    const value = valueOf(setup)
    return value === undefined ? [] : [[setup, value] as const]
  })
  return Object.fromEntries(values)
}

/** Leaves out Secrets: charts make new passwords each time, and a digest could give one away. */
async function digestOf(manifests: Readonly<Record<string, string>>): Promise<string> {
  const texts = await Promise.all(
    Object.entries(manifests).map(async ([setup, path]) => {
      const objects = (await readManifests(path)).map(({ object }) => object)
      const schemas = (await readSchemas(path)).map(({ statements }) => statements)
      return JSON.stringify([setup, objects.filter(({ kind }) => kind !== 'Secret'), ...schemas])
    }),
  )
  return hash('sha256', texts.toSorted().join('\n'))
}

function goalsOf({ rto, rpo, p99, catchUp, headroom }: NonNullable<Settings['goals']>): Goals {
  return {
    ...(catchUp === undefined ? {} : { catchUpMs: durationMs(catchUp) }),
    ...(headroom === undefined ? {} : { headroom }),
    ...(rto === undefined ? {} : { rtoMs: durationMs(rto) }),
    ...(rpo === undefined ? {} : { rpoMs: rpo === 0 ? 0 : durationMs(rpo) }),
    ...(p99 === undefined
      ? {}
      : { p99Ms: p99.endsWith('ms') ? Number.parseFloat(p99) : durationMs(p99) }),
  }
}
