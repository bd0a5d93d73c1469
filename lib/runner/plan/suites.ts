import { relative, resolve } from 'node:path'
import { CONFIG_FILE } from '../config/load-settings.ts'
import type { Settings } from '../config/settings.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { EXISTING_SETUP } from '../../base/model/existing-database.ts'
import { estimateRunTime, setupOfId } from '../../base/model/run-time.ts'
import {
  isSecondFailureTrial,
  isSickZoneTrial,
  type ScenarioInfo,
} from '../../base/model/scenario.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { chooseScenarios, type Params } from './choose-scenarios.ts'
import { existingSetups, resolveExisting } from './discover.ts'
import { tellOnce } from '../project/notices.ts'
import { selectShard } from '../project/shard.ts'

/** One of the runs that together test a project. */
export interface Suite {
  readonly name: string
  /** The arguments of `run` and `plan`, quoted for a shell. */
  readonly args: string
  readonly scenarios: readonly ScenarioInfo[]
}

/** Scenarios that would take longer on AWS are split into shards. The workflow allows three hours. */
const LONGEST_SUITE_SECONDS = 2 * 3600

/**
 * The runs that test a project: the test of each zone for each configured database, and the other
 * nightly scenarios of each folder. They are separate runs, because a run with other scenarios gives
 * no answer.
 *
 * @param ownFiles the project's scenario files
 * @throws PreflightError if there is nothing to test
 */
export function suitesOf(
  known: readonly ScenarioInfo[],
  ownFiles: readonly string[],
  settings: Settings,
): Suite[] {
  const running = existingSetups(settings)
  const zoneTests = configuredDatabases(settings).flatMap(({ name, args }) => {
    const trials = running.includes(name)
      ? chooseScenarios(known, { filters: [], existing: name, settings }).selected
      : known.filter(
          ({ id, options }) => setupOfId(id) === name && (options.eachZone ?? options.zoneLoss),
        )
    return trials[0] ? [{ name, args, trials, folder: setupOfId(trials[0].id) }] : []
  })
  const others = known.filter(
    (info) =>
      ownFiles.includes(info.file) &&
      info.options.tier !== 'full' &&
      !info.options.onlyAsked &&
      !zoneTests.some(({ trials }) => trials.includes(info)),
  )
  const suites = [
    ...zoneTests.map(({ name, args, trials }) => ({
      name: `${name}, each zone`,
      args,
      scenarios: trials.filter((info) => !isSickZoneTrial(info) && !isSecondFailureTrial(info)),
    })),
    ...[...Map.groupBy(others, ({ id }) => setupOfId(id))].flatMap(([folder, scenarios]) => {
      const attached = zoneTests.filter(
        (test) => test.folder === folder && running.includes(test.name),
      )
      if (attached.length === 0 && folder !== EXISTING_SETUP) return inShards(folder, scenarios)
      return attached.flatMap(({ name, args }) => inShards(name, scenarios, [args]))
    }),
  ]
  if (suites.length > 0) return suites
  throw new PreflightError('This project has no database and no nightly scenario to test.', {
    hint: `Set databases.NAME.manifests or databases.NAME.existing in ${CONFIG_FILE}, or write a scenario in scenarios/.`,
  })
}

/** The suites that need only the lab. A note names each database that is left out. */
export function labSuitesOf(
  known: readonly ScenarioInfo[],
  ownFiles: readonly string[],
  settings: Settings,
): Suite[] {
  const all = Object.entries(settings.databases ?? {})
  const running = all.flatMap(([name, { existing }]) => (existing === undefined ? [] : name))
  for (const name of running) tellOnce(`The lab leaves out ${name}, which runs in a cluster.`)
  return suitesOf(
    known.filter(({ id }) => !running.includes(setupOfId(id))),
    ownFiles,
    { ...settings, databases: Object.fromEntries(all.filter(([name]) => !running.includes(name))) },
  )
}

function inShards(
  name: string,
  scenarios: readonly ScenarioInfo[],
  flags: readonly string[] = [],
): Suite[] {
  const args = [...flags, '--tier nightly', ...scenarios.map(({ id }) => shellWord(id))].join(' ')
  const count = Math.min(
    Math.ceil(estimateRunTime(scenarios).onAwsSeconds / LONGEST_SUITE_SECONDS),
    new Set(scenarios.map(({ file }) => file)).size,
  )
  // `--shard` doesn't split the scenarios that an answer depends on.
  if (count <= 1 || scenarios.every(({ options }) => options.zoneLoss)) {
    return [{ name: `${name}, scenarios`, args, scenarios }]
  }
  return Array.from({ length: count }, (_, at) => at + 1).map((index) => ({
    name: `${name}, scenarios ${index}/${count}`,
    args: `--shard ${index}/${count} ${args}`,
    scenarios: selectShard(scenarios, { index, count }),
  }))
}

/** A sentence for each database of the config file that none of these scenarios tests. */
export function notesOnLeftOutDatabases(
  selected: readonly ScenarioInfo[],
  {
    settings = {},
    existing,
    manifests = {},
    unnamedPaths = [],
  }: Pick<Params, 'settings' | 'existing' | 'manifests' | 'unnamedPaths'>,
): string[] {
  const tested =
    existing === undefined
      ? selected.map(({ id }) => setupOfId(id))
      : [resolveExisting(existing, settings).setup]
  const paths = [...tested.flatMap((setup) => manifests[setup] ?? []), ...unnamedPaths].map(
    (path) => resolve(path),
  )
  return configuredDatabases(settings)
    .filter(({ name }) => !tested.includes(name))
    .map(({ name, args }) => {
      const own = settings.databases?.[name]?.manifests
      return own !== undefined && paths.includes(resolve(own))
        ? `This run has the manifests of your database ${name}, but not its settings and scenarios. To use them: npx zonefall run ${args}`
        : `This run leaves out your database ${name}. To test it: npx zonefall run ${args}`
    })
}

/** The databases with manifests or a running server, each with the arguments that test its zones. */
function configuredDatabases({ databases = {} }: Settings): Omit<Suite, 'scenarios'>[] {
  return Object.entries(databases).flatMap(([name, { manifests, existing }]) => {
    if (existing !== undefined) return [{ name, args: `--existing ${name}` }]
    if (manifests === undefined) return []
    return [{ name, args: `--manifests ${shellWord(`${name}=${relative('', manifests) || '.'}`)}` }]
  })
}
