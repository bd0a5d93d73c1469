import { dirname, join, relative, resolve } from 'node:path'
import { shellWord } from '../../../base/std/shell-word.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { isChart } from '../../../cluster/manifests/read/helm.ts'
import { listAt } from '../../../base/std/fields.ts'
import { fluxCommand, type Install, installsOf } from './gitops.ts'
import {
  type Kustomization,
  kustomizationFile,
  Kustomizations,
  withIncluded,
} from './kustomization.ts'
import { type FluxVariables, fluxVariables } from './flux-variables.ts'
import { overridesOf } from './overrides.ts'
import { UnreadFiles } from './unread-files.ts'
import { valuesOf } from './values-files.ts'
import { type Release, releaseOf, releasesOfKustomization } from './releases.ts'
import { readCharts, readInstalledChart, type RenderedChart } from './render-chart.ts'
import { KustomizationRenderer, withMetadata } from './render-kustomization.ts'
import {
  foldersUp,
  isFolder,
  isWithin,
  realPath,
  type Repository,
} from '../../../cluster/manifests/repository/repository.ts'
import type { Scratch } from '../../../cluster/manifests/repository/scratch.ts'
import {
  fileOf,
  type Source,
  type SourceObject,
  type Variable,
} from '../../../cluster/manifests/repository/source.ts'
import { substitute } from '../../../cluster/manifests/repository/variables.ts'

export interface Interests {
  /** Whether an object may be a database, or become one by a patch. */
  readonly isDatabase: (one: ManifestObject) => boolean
  readonly isDatabaseRelease: (release: Release) => boolean
  /** The title of a known database that a text mentions. */
  readonly databaseMentionedIn: (text: string) => string | undefined
}

export interface ChartOptions {
  /** For the charts among the named paths. */
  readonly values?: readonly string[] | undefined
  /** For objects without one. */
  readonly namespace?: string | undefined
}

const LIMITS_ZONES: ReadonlySet<unknown> = new Set(['NodePool', 'StorageClass'])

interface Added {
  readonly source: Source
  /** The source with the object that installs it. */
  readonly parent?: Added
  readonly install?: Install
  readonly folder?: string
}

interface Target {
  readonly folder: string
  readonly root: string
}

/** Collects sources, and follows the objects of Flux and Argo CD in them to the folders that they install. */
export class Follower {
  readonly kustomizations: Kustomizations
  readonly unread: UnreadFiles
  /** The files and folders that are part of a source by now. */
  readonly reached = new Set<string>()
  readonly #repository: Repository
  readonly #scratch: Scratch
  readonly #renderer: KustomizationRenderer
  readonly #added: Added[] = []
  readonly #followed = new Set<string>()
  readonly #releases: Release[] = []
  readonly #remote: (readonly [Install, Source])[] = []
  /** Objects of all files, by kind and name. */
  readonly #known = new Map<string, Set<ManifestObject>>()

  constructor(
    repository: Repository,
    scratch: Scratch,
    { isDatabase, isDatabaseRelease, databaseMentionedIn }: Interests,
  ) {
    this.#repository = repository
    this.#scratch = scratch
    this.unread = new UnreadFiles(repository, databaseMentionedIn)
    this.kustomizations = new Kustomizations(repository)
    const isOfInterest = (install: Install): boolean =>
      install.path !== undefined ||
      isDatabaseRelease(releaseOf(install, { name: '' }, (kind, name) => this.#find(kind, name)))
    this.#renderer = new KustomizationRenderer(
      repository,
      scratch,
      (one) =>
        isDatabase(one) || LIMITS_ZONES.has(one.object.kind) || installsOf(one).some(isOfInterest),
    )
  }

  /** Where several sources have one name, each is named with what installs it. */
  get sources(): Source[] {
    const byName = Map.groupBy(this.#added, ({ source }) => source.name)
    const viaOf = ({ install }: Added): string => (install ? fileOf(install.by.origin) : '')
    const byVia = Map.groupBy(this.#added, (one) => `${one.source.name} ${viaOf(one)}`)
    return this.#added.map((one) => {
      const { source, parent } = one
      if (!parent || byName.get(source.name)?.length === 1) return source
      const isUnique = byVia.get(`${source.name} ${viaOf(one)}`)?.length === 1
      return { ...source, name: `${source.name} via ${isUnique ? viaOf(one) : parent.source.name}` }
    })
  }

  get releases(): Release[] {
    const [root = '.'] = this.#repository.roots
    const remote = this.#remote.map(([install, source]) => {
      const find = (kind: string, name: string): ManifestObject | undefined =>
        source.objects.find((one) => keyOf(one) === `${kind} ${name}`) ?? this.#find(kind, name)
      return releaseOf(install, source, find, this.#repository.nameOf(root))
    })
    return [...this.#releases, ...remote]
  }

  /** Makes objects known that others may name, wherever they are. */
  remember(objects: readonly ManifestObject[]): void {
    for (const one of objects)
      this.#known.set(keyOf(one), (this.#known.get(keyOf(one)) ?? new Set()).add(one))
  }

  /** The folder of this repository that an object installs. */
  targetOf({ path }: Install): Target | undefined {
    if (path === undefined) return undefined
    for (const root of [...this.#repository.roots, ...this.#repository.namedFolders]) {
      const folder = realPath(join(root, path))
      if (folder !== undefined && isFolder(folder) && this.#repository.contains(folder))
        return { folder, root }
    }
    return undefined
  }

  /** Adds a source as it is, and what its objects install. */
  async add(source: Source, from: Omit<Added, 'source'> = {}): Promise<void> {
    const added = { ...from, source }
    this.#added.push(added)
    for (const install of source.objects.flatMap(installsOf)) await this.#follow(install, added)
  }

  async addKustomization(top: Kustomization): Promise<void> {
    await this.add(this.withDefaults(await this.render(top)), { folder: top.folder })
  }

  /** Renders a chart with its own values and with each of its values files, unless the user has named values for it. */
  async renderChart(
    folder: string,
    { values = [], namespace }: ChartOptions,
    isNamed = false,
  ): Promise<Source[]> {
    const given = isNamed ? values : []
    const found =
      given.length > 0 ? { sets: [], unsure: [] } : valuesOf(folder, this.#repository, this.unread)
    const options = { values: given, ...(namespace !== undefined && { namespace }) }
    const charts = await readCharts(this.#repository, folder, options, found, isNamed)
    return charts.map((chart) => this.#takeChart(folder, chart))
  }

  #takeChart(folder: string, { source, releases, failure, values = [] }: RenderedChart): Source {
    for (const file of values) this.unread.applied.add(resolve(file))
    this.reached.add(folder)
    this.#releases.push(...releases)
    if (failure) this.#repository.leaveOut(failure)
    return source
  }

  /** Gives variables their defaults, in a source that nothing is known to install. */
  withDefaults(source: Source): Source {
    const objects = source.objects.map((one) => substitute(one))
    return { ...source, objects, unsettled: (variable) => this.unread.setterOf(variable) }
  }

  async render(top: Kustomization): Promise<Source> {
    this.reach(top)
    const source = await this.#renderer.render(top)
    this.#releases.push(
      ...withIncluded(top).flatMap((one) => releasesOfKustomization(one, top, source.name)),
    )
    return source
  }

  reach(top: Kustomization): void {
    for (const { folder, resources, inputs } of withIncluded(top)) {
      for (const path of [folder, ...resources.values(), ...inputs.values()]) this.reached.add(path)
      for (const path of inputs.values()) this.unread.applied.add(path)
    }
  }

  async #follow(install: Install, parent: Added): Promise<void> {
    const target = this.targetOf(install)
    const isOwnRoot = install.sourceRef?.name === 'flux-system'
    if (!target || (target.folder === target.root && !isOwnRoot && !isChart(target.folder))) {
      // A generator fills in such a path. The folders that it finds here are read on their own.
      if (!install.path?.includes('{{')) this.#remote.push([install, parent.source])
      return
    }
    const { folder } = target
    if (this.#repository.isExcluded(folder) || installsItself(install, folder)) return
    const chain = chainOf(parent)
    const variables =
      install.postBuild === undefined ? undefined : this.#variablesOf(install, chain)
    const { by, ...settings } = install
    const key = JSON.stringify([folder, by.origin, settings, [...(variables?.values ?? [])]])
    if (this.#followed.has(key) || chain.some((one) => one.folder === folder)) return
    this.#followed.add(key)
    const source = isChart(folder)
      ? this.#takeChart(
          folder,
          await readInstalledChart(this.#repository, this.#scratch, install, target, parent.source),
        )
      : await this.#renderInstalled(install, folder, variables)
    const { namespace } = install
    const objects = source.objects.map((one) =>
      namespace === undefined || one.object.metadata.namespace
        ? one
        : withMetadata(one, { namespace }),
    )
    // The installing object may have got a default in place of a value.
    const inherited = (isChart(folder) ? variablesIn(by) : []).flatMap((one) =>
      one.assumed === null
        ? {
            reason: `${by.origin} has the variable \${${one.name}}, which has no value.`,
            path: fileOf(by.origin),
          }
        : (parent.source.unsettled?.(one) ?? []),
    )
    const unapplied = [
      ...(source.unapplied ?? []),
      ...inherited,
      ...overridesOf(install, folder, source, this.#repository),
    ]
    await this.add(
      { ...source, objects, ...(unapplied.length > 0 && { unapplied }) },
      { parent, install, folder },
    )
  }

  async #renderInstalled(
    install: Install,
    folder: string,
    variables: FluxVariables | undefined,
  ): Promise<Source> {
    const changes = Object.entries(install.kustomize ?? {}).filter(
      ([, value]) => [value ?? []].flat().length > 0,
    )
    const hasOwn = kustomizationFile(folder) !== undefined
    const top = this.kustomizations.changed(folder, (fields) => ({
      ...(hasOwn ? fields : { resources: this.#resourcesIn(folder, install.isRecursive) }),
      ...Object.fromEntries(
        changes.map(([key, value]) => [
          key,
          Array.isArray(value) ? [...listAt(fields, key), ...value] : value,
        ]),
      ),
    }))
    const rendered = await this.render(top)
    const { values, ...told } = variables ?? {}
    const source = values
      ? { ...rendered, ...told, objects: rendered.objects.map((one) => substitute(one, values)) }
      : this.withDefaults(rendered)
    if (changes.length === 0 && values === undefined) return source
    const isFlux = install.by.object.kind === 'Kustomization'
    const command = isFlux
      ? fluxCommand(install, source.name)
      : `argocd app manifests ${shellWord(install.name)}`
    const { args: _args, ...rest } = source
    return { ...rest, command }
  }

  /** What is applied of a folder without a kustomization. A subfolder with one counts as a whole. */
  #resourcesIn(folder: string, isRecursive = false): string[] {
    const parts = this.#repository.walk(folder).flatMap((file) => {
      const between = foldersUp(dirname(file)).filter(
        (one) => one !== folder && isWithin(one, folder),
      )
      if ((between.length > 0 && !isRecursive) || between.some(isChart)) return []
      const whole = between.findLast((one) => kustomizationFile(one) !== undefined)
      if (whole !== undefined) return whole
      const { objects, leftOut } = this.#repository.peek(file)
      return objects.length > 0 || leftOut ? file : []
    })
    return [...new Set(parts)].map((path) => relative(folder, path))
  }

  #variablesOf(install: Install, chain: readonly Added[]): FluxVariables {
    const applied = chain.flatMap(({ source }) => source.objects)
    const beside = applied.flatMap(installsOf).flatMap((one) => this.targetOf(one)?.folder ?? [])
    return fluxVariables(install, {
      applied: (key) => applied.find((one) => keyOf(one) === key),
      known: (key) => [...(this.#known.get(key) ?? [])],
      isBeside: ({ origin }) =>
        beside.some((folder) => isWithin(realPath(resolve(fileOf(origin))) ?? '', folder)),
    })
  }

  #find(kind: string, name: string): ManifestObject | undefined {
    return this.#known.get(`${kind} ${name}`)?.values().next().value
  }
}

/** The first Kustomization of Flux, or an Application of applications, is in the folder that it installs. */
export function installsItself({ by }: Install, folder: string): boolean {
  return isWithin(realPath(resolve(fileOf(by.origin))) ?? '', folder)
}

function variablesIn({ variables = [] }: SourceObject): readonly Variable[] {
  return variables.filter(({ field }) => /\.(values|helm)\b/.test(field))
}

function chainOf(added: Added | undefined): Added[] {
  return added ? [added, ...chainOf(added.parent)] : []
}

function keyOf({ object }: ManifestObject): string {
  return `${object.kind} ${object.metadata.name}`
}
