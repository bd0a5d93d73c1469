/** Finds the values files of a chart. */
import { basename, dirname, join, relative } from 'node:path'
import { isMap, parseDocument } from 'yaml'
import { shellWord } from '../../../base/std/shell-word.ts'
import { TEMPLATE_FILE } from '../../../cluster/manifests/repository/read-file.ts'
import { isWithin, type Repository } from '../../../cluster/manifests/repository/repository.ts'
import type { Unapplied } from '../../../cluster/manifests/repository/source.ts'
import { distinctBy } from '../../topology/assumed-pools.ts'
import {
  commandsIn,
  HELM_COMMAND,
  installsChart,
  namesFolder,
  OTHER_VALUES,
  patternOf,
  wordsIn,
} from './commands.ts'
import type { UnreadFiles } from './unread-files.ts'

export interface ChartValues {
  /** The files of each rendering, in helm's order. */
  readonly sets: readonly (readonly string[])[]
  /** The files that may be for this chart or for another. */
  readonly unsure: readonly Unapplied[]
}

/** Without this or the name of a database, a chart is not worth more calls of helm. */
const MAY_STORE = /StatefulSet|[cC]laim|^kind: *\w*Cluster\b|^dependencies:/m

/**
 * A file is for a chart if a command gives it to the chart, or if it has some of the chart's keys and its path
 * has the chart's name. With the keys alone, it would be a guess, and could raise a wrong risk.
 */
export function valuesOf(chart: string, repository: Repository, unread: UnreadFiles): ChartValues {
  const own = repository.walk(chart)
  const defaults = join(chart, 'values.yaml')
  const matching = (name: RegExp): string[] =>
    unread.scripts().filter((file) => name.test(file) && unread.isUnread(file))
  const files = matching(/\.ya?ml$|values[^/]*\.json$/)
  const installs = [...unread.scripts(), ...unread.readmes()]
    .filter((file) => /helm/i.test(unread.textOf(file)))
    .flatMap((file) =>
      commandsIn(unread.textOf(file))
        .filter(installsChart)
        .map((command) => ({ file, command })),
    )
  const given = installs.flatMap(({ file, command }) => {
    const from = [dirname(file), ...repository.roots]
    const isChart = (word: string): boolean => !word.includes('*') && namesFolder(word, chart, from)
    const sets = wordsIn(command).some(isChart) ? setsOf(command, chart, [defaults, ...files]) : []
    if (sets.length > 0 && !OTHER_VALUES.test(command)) unread.applied.add(command)
    return sets.filter((set) => set.some((one) => one !== defaults))
  })
  const keys = new Set(keysIn(unread.textOf(defaults)))
  const shareOf = (file: string): number => {
    const all = keysIn(unread.textOf(file))
    return all.filter((key) => keys.has(key)).length / (all.length || 1)
  }
  const charts = [...repository.passedFiles]
    .filter((file) => basename(file) === 'Chart.yaml')
    .map(dirname)
  const isNamedFor = (file: string, folder: string): boolean =>
    isWithin(file, folder) ||
    new RegExp(`[/._-]${RegExp.escape(basename(folder))}[/._-]`).test(
      `/${relative(repository.roots[0] ?? '', file)}`,
    )
  const isBeside = (file: string): boolean =>
    dirname(file) === chart && basename(file).includes('values')
  // If something else uses a file and names the chart too, that raises a doubt of its own.
  const isUsed = (file: string): boolean =>
    [
      ...installs.map(({ command }) => command),
      ...unread.scripts().map((one) => unread.textOf(one)),
    ]
      .filter((text) => text.includes(basename(file)))
      // What a script makes of a template may go to any chart that it installs.
      .filter((text) => !(TEMPLATE_FILE.test(file) && installsChart(text)))
      .flatMap(wordsIn)
      .some(
        (word) =>
          /\w\.(ya?ml|json)\b/.test(word) && word !== 'values.yaml' && patternOf(word).test(file),
      )
  // The settings of pipelines and editors are hidden files.
  const isFree = (file: string): boolean =>
    (basename(file).includes('values') || !/(^|\/)\.\w/.test(relative(chart, file))) &&
    (isWithin(file, chart) ||
      !(charts.some((one) => one !== chart && isNamedFor(file, one)) || isUsed(file)))
  const templates = matching(TEMPLATE_FILE).filter(
    (file) => relative(chart, file).includes('values') || shareOf(file) > 0.5,
  )
  const candidates = [...files, ...templates].filter(
    (file) =>
      !given.flat().includes(file) && (isBeside(file) || (shareOf(file) > 0 && isFree(file))),
  )
  const sure = candidates.filter(
    (file) =>
      files.includes(file) &&
      (isNamedFor(file, chart) || (charts.length === 1 && shareOf(file) > 0.5)),
  )
  const sets = distinctBy([...given, ...sure.map((file) => [file])], (set) => set)
  const text = [...own, ...sets.flat()].map((file) => unread.textOf(file)).join('\n')
  if (!MAY_STORE.test(text) && !unread.mentionIn(text)) return { sets: [], unsure: [] }
  const unsure = candidates
    .filter((file) => !sure.includes(file))
    .map((file) => repository.nameOf(file))
    .map((path) => ({
      path,
      reason: `${path} may have values for its chart, and was not applied.`,
      command: `npx zonefall survey -f ${shellWord(repository.nameOf(chart))} --values ${TEMPLATE_FILE.test(path) ? 'RENDERED_FILE' : shellWord(path)}`,
    }))
  return { sets, unsure }
}

/** Each choice of files for the `--values` of a command. Empty if one of them is not among the files. */
function setsOf(command: string, chart: string, files: readonly string[]): string[][] {
  const helm = command.split('|').find((stage) => HELM_COMMAND.test(stage)) ?? ''
  const words = Array.from(helm.matchAll(/\s(?:-f|--values)[ =]+(\S+)/g), ([, list = '']) =>
    wordsIn(list),
  ).flat()
  return words.reduce<string[][]>(
    (sets, word) => {
      const all = /\w/.test(word) ? files.filter((file) => patternOf(word).test(file)) : []
      const inside = all.filter((file) => isWithin(file, chart))
      return sets.flatMap((set) => (inside.length > 0 ? inside : all).map((file) => [...set, file]))
    },
    [[]],
  )
}

/** The keys at the top of a YAML file, or of a JSON file. */
function keysIn(text: string): string[] {
  if (/^\s*\{/.test(text)) {
    const { contents } = parseDocument(text)
    return isMap(contents) ? contents.items.map(({ key }) => String(key)) : []
  }
  return Array.from(text.matchAll(/^["']?([\w-]+)["']?:/gm), ([, key = '']) => key)
}
