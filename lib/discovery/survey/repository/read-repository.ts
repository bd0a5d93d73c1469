import { statSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { PreflightError } from '../../../base/model/errors.ts'
import { shellWord } from '../../../base/std/shell-word.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { noObjectIn, readObjects, withoutRepeats } from '../../../cluster/manifests/manifests.ts'
import { isChart } from '../../../cluster/manifests/read/helm.ts'
import { KUSTOMIZATION_FILES } from '../../../cluster/manifests/read/kustomize.ts'
import { type ChartOptions, Follower, installsItself, type Interests } from './follow.ts'
import { installsOf } from './gitops.ts'
import { distinct, groupFiles, snapshotsAmong, withNamespaces } from './group-files.ts'
import {
  isComponent,
  isPatch,
  type Kustomization,
  kustomizationFile,
  withIncluded,
} from './kustomization.ts'
import { type NamedPiece, sourceOfGroup } from './plain-source.ts'
import { type Release, releasesOfHelmfile } from './releases.ts'
import {
  foldersUp,
  isFolder,
  isWithin,
  realPath,
  Repository,
  type RepositoryOptions,
} from '../../../cluster/manifests/repository/repository.ts'
import { Scratch } from '../../../cluster/manifests/repository/scratch.ts'
import { invalid, type LeftOut, type Source } from '../../../cluster/manifests/repository/source.ts'
import { isClusterConfig } from '../../topology/eksctl-pools.ts'
import type { UnreadFiles } from './unread-files.ts'

export interface ReadOptions extends RepositoryOptions, Interests, ChartOptions {
  readonly isSchema?: (path: string) => boolean
  readonly mayHaveSchemaJob?: (objects: readonly ManifestObject[]) => boolean
  /** Set if a folder may have no objects. */
  readonly mayBeEmpty?: boolean | undefined
  /** Objects that came through a pipe. They count as a named file. */
  readonly piped?: readonly ManifestObject[]
}

export interface Contents {
  /** The patterns of `exclude` that have matched nothing. */
  readonly unusedPatterns: ReadonlySet<string>
  readonly sources: readonly Source[]
  readonly releases: readonly Release[]
  readonly leftOut: readonly LeftOut[]
  readonly schemas: readonly SchemaPath[]
  readonly unread: UnreadFiles
}

export interface SchemaPath {
  readonly path: string
  /** Whether the user named this very file. */
  readonly isNamed: boolean
}

/**
 * Reads files, charts and folders with their subfolders, as the tools that deploy them would. A base
 * or a folder that something else includes is only read as a part of that.
 *
 * @param paths files and folders that exist
 */
export async function readRepository(
  paths: readonly string[],
  options: ReadOptions,
): Promise<Contents> {
  const scratch = new Scratch()
  try {
    return await new Reader(paths, options, scratch).read()
  } finally {
    scratch.remove()
  }
}

class Reader {
  readonly #named: readonly string[]
  readonly #namedSchemas: readonly string[]
  readonly #options: ReadOptions
  readonly #repository: Repository
  readonly #follower: Follower

  constructor(paths: readonly string[], options: ReadOptions, scratch: Scratch) {
    const named = [...new Set(paths.flatMap((path) => realPath(path) ?? []))]
    this.#namedSchemas = named.filter((path) => options.isSchema?.(path))
    this.#named = named.filter((path) => !this.#namedSchemas.includes(path))
    this.#options = options
    this.#repository = new Repository(paths, options)
    this.#follower = new Follower(this.#repository, scratch, options)
  }

  async read(): Promise<Contents> {
    const [repository, follower] = [this.#repository, this.#follower]
    const { charts, kustomizations, files } = this.#findAll()
    const included = new Set(
      kustomizations.flatMap(({ folders, resources, inputs }) => [
        ...[...folders.values()].map(({ folder }) => folder),
        ...resources.values(),
        ...inputs.values(),
      ]),
    )
    const installed = this.#installedFolders(files)
    const isInstalled = (path: string): boolean => foldersUp(path).some((one) => installed.has(one))
    const isOpen = (path: string): boolean => !follower.reached.has(path)
    let pieces = await this.#namedPieces()
    // What nothing refers to comes first. The later rounds take what was referred to in vain.
    const rounds: readonly ((path: string) => boolean)[] = [
      (path) => !included.has(path) && !isInstalled(path),
      (path) => !included.has(path),
      () => true,
    ]
    for (const isDue of rounds) {
      const due = files.filter((file) => isOpen(file) && isDue(file) && !included.has(file))
      await this.#addPlain([...pieces, ...due.flatMap((file) => this.#pieceOf(file))])
      pieces = []
      const tops = kustomizations
        .filter(({ folder }) => isDue(folder))
        .toSorted((a, b) => Number(included.has(a.folder)) - Number(included.has(b.folder)))
      // A component may yet be reached through an object of Flux.
      for (const top of tops.filter((one) => !isComponent(one) || isDue === rounds.at(-1)))
        if (isOpen(top.folder)) await follower.addKustomization(top)
      for (const chart of charts.filter(isDue))
        if (isOpen(chart))
          for (const source of await follower.renderChart(chart, this.#options))
            await follower.add(source, { folder: chart })
    }
    const helmfiles = [...files, ...this.#named.filter((path) => !isFolder(path))].flatMap((file) =>
      releasesOfHelmfile(file, repository.nameOf(file)),
    )
    const releases = [...follower.releases, ...helmfiles]
    if (!this.#options.mayBeEmpty) this.#refuseEmpty()
    follower.unread.nameUnread(releases)
    const schemas = [...new Set([...this.#namedSchemas, ...repository.schemaFiles])]
      .toSorted()
      .map((file) => ({
        path: repository.nameOf(file),
        isNamed: this.#namedSchemas.includes(file),
      }))
    const { sources, unread } = follower
    const { leftOut, unusedPatterns } = repository
    return { sources, releases, leftOut, schemas, unread, unusedPatterns }
  }

  /** A folder without objects is a mistake, such as a chart whose output went elsewhere. */
  #refuseEmpty(): void {
    const repository = this.#repository
    const hasContent = (file: string): boolean => {
      const { objects, leftOut } = repository.peek(file)
      return (
        objects.length > 0 ||
        leftOut !== undefined ||
        releasesOfHelmfile(file, '').length > 0 ||
        isKustomizationFile(file) ||
        basename(file) === 'Chart.yaml'
      )
    }
    const empty = this.#named.filter(
      (path) => !(isFolder(path) ? repository.walk(path) : [path]).some(hasContent),
    )
    const hasManifests = empty.length < this.#named.length || Boolean(this.#options.piped?.length)
    for (const path of empty) {
      if (
        hasManifests &&
        [...repository.schemaFiles].some(
          (file) => isWithin(file, path) && this.#options.isSchema?.(file),
        )
      )
        continue
      const name = repository.nameOf(path)
      repository.leaveOut(invalid(name, noObjectIn(name)))
    }
  }

  #findAll(): { charts: string[]; kustomizations: Kustomization[]; files: string[] } {
    const folders = this.#named.filter((path) => isFolder(path) && !isChart(path))
    const all = [...new Set(folders.flatMap((folder) => this.#repository.walk(folder)))]
    const charts = new Set(all.filter((file) => basename(file) === 'Chart.yaml').map(dirname))
    const isInChart = (path: string): boolean =>
      foldersUp(dirname(path)).some((one) => charts.has(one))
    const files = all.filter((file) => !isInChart(file))
    return {
      charts: [...charts].filter((chart) => !isInChart(chart)),
      kustomizations: files
        .filter(isKustomizationFile)
        .flatMap((file) => this.#follower.kustomizations.at(dirname(file)) ?? []),
      files: files.filter((file) => !isKustomizationFile(file) && !this.#named.includes(file)),
    }
  }

  /** The folders that objects of Flux or Argo CD name, before anything is rendered. */
  #installedFolders(files: readonly string[]): Set<string> {
    const objects = files.flatMap((file) => this.#repository.peek(file).objects)
    this.#follower.remember(objects)
    return new Set(
      objects.flatMap(installsOf).flatMap((install) => {
        const folder = this.#follower.targetOf(install)?.folder
        return folder === undefined || installsItself(install, folder) ? [] : folder
      }),
    )
  }

  /** The files, charts and kustomizations that the user named. They are read as `run` reads them. */
  async #namedPieces(): Promise<NamedPiece[]> {
    const { piped = [] } = this.#options
    const pieces: NamedPiece[] = []
    if (piped.length > 0) {
      const source = { name: 'stdin', objects: piped, args: ['PATH'] }
      pieces.push({ path: resolve('stdin'), objects: piped, isNamed: true, source })
    }
    for (const path of this.#named) {
      const folder = isKustomizationFile(path) ? dirname(path) : path
      let source: Source | undefined
      if (isChart(path)) {
        const [first, ...others] = await this.#follower.renderChart(path, this.#options, true)
        source = first
        for (const other of others) await this.#follower.add(other)
      } else if (isFolder(folder) && kustomizationFile(folder))
        source = await this.#renderNamed(folder)
      else if (!isFolder(path) && releasesOfHelmfile(path, '').length === 0) {
        this.#follower.reached.add(path)
        pieces.push({ path, objects: this.#repository.read(path, true).objects, isNamed: true })
      }
      if (source?.isGuess) await this.#follower.add(this.#follower.withDefaults(source))
      else if (source)
        pieces.push({
          path: resolve(folder, '(rendered)'),
          objects: source.objects,
          isNamed: true,
          source,
        })
    }
    return pieces
  }

  /** A named kustomization may have remote bases. If it can't be rendered in place, a copy is tried. */
  async #renderNamed(folder: string): Promise<Source | undefined> {
    const top = this.#follower.kustomizations.at(folder)
    if (!top) return undefined
    const name = this.#repository.nameOf(folder)
    // In place, kustomize would also read what --exclude leaves out.
    const files = withIncluded(top).flatMap(({ resources }) => [...resources.values()])
    if (files.some((file) => this.#repository.isExcluded(file))) return this.#follower.render(top)
    try {
      const objects = await readObjects(name, this.#repository.tell)
      this.#follower.reach(top)
      for (const file of files) this.#noteEncrypted(file)
      return { name, objects, args: [name], command: `kubectl kustomize ${shellWord(name)}` }
    } catch (error) {
      if (!(error instanceof PreflightError)) throw error
      const source = await this.#follower.render(top)
      const gaps = withIncluded(top).flatMap((one) => one.gaps)
      const isIncomplete =
        source.unapplied !== undefined || gaps.some(({ kind }) => kind === 'external')
      const isEmpty = source.objects.length + gaps.length + top.helmCharts.length === 0
      if ((isIncomplete && !source.isGuess) || isEmpty)
        this.#repository.leaveOut(invalid(name, error))
      return source
    }
  }

  #noteEncrypted(file: string): void {
    const { leftOut } = this.#repository.peek(file)
    if (leftOut && leftOut.kind !== 'invalid') this.#repository.leaveOut(leftOut)
  }

  /** A file that no kustomization lists is not deployed if it lies beside one, or if it is a patch. */
  #pieceOf(file: string): NamedPiece[] {
    const [folder, path] = [dirname(file), this.#repository.nameOf(file)]
    this.#follower.reached.add(file)
    const { objects, leftOut } = this.#repository.peek(file)
    if (objects.length === 0 && !leftOut) return []
    const isBelowOne = (): boolean =>
      foldersUp(folder).some((one) => this.#repository.contains(one) && kustomizationFile(one))
    // A schema's Job that no kustomization lists may be applied by hand.
    const isApplied =
      kustomizationFile(folder) === undefined ||
      objects.some(isClusterConfig) ||
      (this.#options.mayHaveSchemaJob?.(objects) && !objects.some(this.#options.isDatabase))
    if (isApplied && !(objects.some(isPatch) && isBelowOne()))
      return [
        {
          path: file,
          objects: this.#repository.read(file).objects,
          isNamed: this.#named.includes(folder),
        },
      ]
    this.#noteEncrypted(file)
    if (
      leftOut?.kind === 'invalid' ||
      objects.some((one) => this.#options.isDatabase(one) || installsOf(one).length > 0)
    )
      this.#repository.leaveOut({ kind: 'unused', path, reason: `No kustomization lists ${path}.` })
    return []
  }

  async #addPlain(all: readonly NamedPiece[]): Promise<void> {
    const valid = all.filter((piece) => piece.objects.length > 0 && this.#hasNoRepeats(piece))
    const places = Map.groupBy(valid, ({ path, isNamed }) => (isNamed ? '' : dirname(path)))
    const snapshots = [...places.values()].flatMap(snapshotsAmong)
    for (const { path, pieces: some, borrowed } of snapshots) {
      const objects = distinct([...some.flatMap((piece) => piece.objects), ...borrowed])
      const [only] = some.length === 1 ? some : []
      await this.#follower.add({ name: this.#repository.nameOf(only?.path ?? path), objects })
    }
    const taken = new Set(snapshots.flatMap((one) => one.pieces))
    const pieces = withNamespaces(
      valid.filter((piece) => !taken.has(piece)),
      this.#options.namespace,
    )
    const byFolder = Map.groupBy(pieces, ({ path }) => dirname(path))
    for (const group of groupFiles(pieces))
      await this.#follower.add(
        this.#follower.withDefaults(sourceOfGroup(group, byFolder, this.#repository, this.#named)),
      )
  }

  #hasNoRepeats({ path, objects, source }: NamedPiece): boolean {
    try {
      return withoutRepeats(objects).length > 0
    } catch (error) {
      if (!(error instanceof PreflightError)) throw error
      this.#repository.leaveOut(invalid(source?.name ?? this.#repository.nameOf(path), error))
      return false
    }
  }
}

function isKustomizationFile(path: string): boolean {
  return KUSTOMIZATION_FILES.includes(basename(path)) && statSync(path).isFile()
}
