import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { PreflightError } from '../../../base/model/errors.ts'
import { recordAt } from '../../../base/std/fields.ts'
import { isSops } from '../../../cluster/manifests/read/encrypted.ts'
import { slug } from '../../../base/std/ids.ts'
import { shellWord } from '../../../base/std/shell-word.ts'
import { noObjectIn, parseManifests } from '../../../cluster/manifests/manifests.ts'
import {
  type HelmOptions,
  releaseNameOf,
  renderChart,
} from '../../../cluster/manifests/read/helm.ts'
import type { ChartValues } from './values-files.ts'
import type { Install } from './gitops.ts'
import { helmWords } from './parameters.ts'
import { helmCommand, isLibraryChart, type Release, releasesOfChart } from './releases.ts'
import { realPath, type Repository } from '../../../cluster/manifests/repository/repository.ts'
import type { Scratch } from '../../../cluster/manifests/repository/scratch.ts'
import {
  fileOf,
  invalid,
  type LeftOut,
  type Source,
  type SourceObject,
} from '../../../cluster/manifests/repository/source.ts'

/** A chart that can't be rendered has no objects, but releases. */
export interface RenderedChart {
  readonly source: Source
  readonly releases: readonly Release[]
  /** The files that it was rendered with. */
  readonly values?: readonly string[] | undefined
  readonly failure?: LeftOut | undefined
}

/** Renders a chart with these options, and once for each set of values files. Each of those is named as its last file. */
export async function readCharts(
  repository: Repository,
  folder: string,
  options: HelmOptions,
  { sets, unsure }: ChartValues,
  isNamed: boolean,
): Promise<RenderedChart[]> {
  const [own, others] = await Promise.all([
    readChart(repository, folder, options, isNamed),
    Promise.all(
      sets.map(async (files) => {
        const values = files.map((file) => repository.nameOf(file))
        const { source, failure } = await readChart(
          repository,
          folder,
          { ...options, values },
          isNamed,
        )
        return { source: { ...source, name: values.at(-1) ?? '' }, releases: [], values, failure }
      }),
    ),
  ])
  const rendered = others.filter(({ failure }) => !failure)
  const failed = others.flatMap(({ source: { name: path }, failure }) =>
    failure ? { path, reason: `The values ${path} were not applied. ${failure.reason}` } : [],
  )
  for (const one of own.failure && rendered.length === 0 ? [] : failed)
    repository.leaveOut({ kind: 'invalid', ...one })
  // A chart may need values that it lacks itself.
  const isBase =
    rendered.length > 0 && (own.failure ?? repository.isExcluded(join(folder, 'values.yaml')))
  const unapplied = [...failed, ...unsure]
  return [...(isBase ? [] : [own]), ...rendered].map((one) =>
    unapplied.length > 0 ? { ...one, source: { ...one.source, unapplied } } : one,
  )
}

/** Renders a chart of the repository. Each object's origin is its template. */
async function readChart(
  repository: Repository,
  folder: string,
  options: HelmOptions,
  isNamed = false,
): Promise<RenderedChart> {
  const name = repository.nameOf(folder)
  const file = join(folder, 'Chart.yaml')
  const values = (options.values ?? []).flatMap((one) => ['--values', one])
  try {
    if (!isNamed && repository.hasOutwardLink(folder)) {
      throw new PreflightError(
        `${name} has a link out of the repository, which helm would follow.`,
        {
          hint: 'To render it anyway, name the chart with -f.',
        },
      )
    }
    if (!isNamed && isLibraryChart(file)) return { source: { name, objects: [] }, releases: [] }
    const text = await renderChart(name, options)
    const objects = text.split(/^(?=---\n# Source: )/m).flatMap((part) => {
      const [, template = ''] = /^---\n# Source: [^/\n]*\/(.*)/.exec(part) ?? []
      const isFile = template !== '' && realPath(join(folder, template)) !== undefined
      const origin = `${join(name, isFile ? template : 'Chart.yaml')}:1`
      return parseManifests(part, `${fileOf(origin)} (rendered)`, repository.tell, {
        budget: repository.budget,
      }).map(({ object }) => {
        return { object, origin }
      })
    })
    if (isNamed && objects.length === 0) throw noObjectIn(name)
    return {
      source: { name, objects, args: [name, ...values], chart: folder },
      releases: [],
      values: options.values,
    }
  } catch (error) {
    if (!(error instanceof PreflightError)) throw error
    const words = [options.name ?? releaseNameOf(folder), name, ...(isNamed ? values : [])]
    const command = `helm template ${words.map(shellWord).join(' ')}`
    const releases = repository.contains(realPath(file) ?? '')
      ? releasesOfChart(file, name, command)
      : []
    return { source: { name, objects: [] }, releases, failure: invalid(name, error) }
  }
}

/** Renders a chart of the repository with the values of the object that installs it. */
export async function readInstalledChart(
  repository: Repository,
  scratch: Scratch,
  install: Install,
  { folder, root }: { readonly folder: string; readonly root: string },
  parent: Source,
): Promise<RenderedChart> {
  const { name, namespace, helm, by } = install
  const { inline, files = [], set = [], elsewhere = [], keys = {} } = helm ?? {}
  const shared = elsewhere.map((id) => {
    const found = parent.objects.filter(
      ({ object }) => `${object.kind} ${object.metadata.name}` === id,
    )
    // Two entries for one ConfigMap have two keys.
    const isOnly = found.length === 1 && elsewhere.indexOf(id) === elsewhere.lastIndexOf(id)
    const text =
      isOnly && !isSops(found[0]?.object) && recordAt(found[0]?.object, 'data')[keys[id] ?? '']
    return typeof text === 'string' ? text : undefined
  })
  const lacks = elsewhere.filter((_, at) => shared[at] === undefined)
  const values = files.flatMap((file) => {
    const path = realPath(join(file.startsWith('/') ? root : folder, file))
    if (path !== undefined && repository.contains(path)) return path
    lacks.push(file)
    return []
  })
  const args = [folder, ...values]
    .map((path) => repository.nameOf(path))
    .flatMap((path, at) => (at === 0 ? path : ['--values', path]))
  for (const more of [...shared, inline].filter((one) => one !== undefined)) {
    const file = scratch.newPath()
    writeFileSync(file, typeof more === 'string' ? more : JSON.stringify(more))
    values.push(file)
  }
  const options = {
    name: slug(name, 53),
    values,
    parameters: set.map((one) => helmWords(one).join('=')),
    ...(namespace !== undefined && { namespace }),
  }
  const { source, ...chart } = await readChart(repository, folder, options)
  const sourceWith = (more: Partial<Source>): RenderedChart => ({
    ...chart,
    source: { name: source.name, objects: source.objects, chart: folder, ...more },
  })
  if (lacks.length > 0) {
    const reason = `Its chart was rendered without ${lacks.join(', ')}.`
    const command = `npx zonefall survey -f ${[...args, '--values', 'FILE'].map(shellWord).join(' ')}`
    const unapplied = [
      { path: fileOf(by.origin), reason, ...(!lacks.includes('its postRenderers') && { command }) },
    ]
    return sourceWith({ args: [], unapplied, noCommand: reason })
  }
  if (elsewhere.length > 0) {
    const noCommand = `Save the values of ${elsewhere.join(' and ')} as a file, and name that with --values.`
    return sourceWith({ args: [], noCommand })
  }
  // A template may depend on the name of the release.
  if (inline === undefined && set.length === 0 && options.name === releaseNameOf(folder))
    return sourceWith({ args })
  // The object in the file has only placeholders for what a generator or Flux fills in.
  if (
    (inline !== undefined || set.length > 0) &&
    (by.object.kind === 'ApplicationSet' || wasSubstituted(by))
  ) {
    const noCommand = `Its values are filled into ${by.origin}. Save them as a file, and name that with --values.`
    return sourceWith({ args: [], noCommand })
  }
  const words = [
    options.name,
    ...args,
    ...(namespace === undefined ? [] : ['--namespace', namespace]),
  ]
  return sourceWith({ command: helmCommand(install, parent, words) })
}

function wasSubstituted({ variables }: SourceObject): boolean {
  return variables !== undefined
}
