import {
  accessSync,
  constants,
  type Dirent,
  existsSync,
  readdirSync,
  realpathSync,
  statSync,
} from 'node:fs'
import { basename, dirname, join, matchesGlob, relative, resolve, sep } from 'node:path'
import { newReadingBudget, type ReadingBudget } from '../../kube/yaml/reading-budget.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { isManifest as isManifestName } from '../manifests.ts'
import { type FileContent, readManifestFile, TEMPLATE_FILE } from './read-file.ts'
import { invalid, type LeftOut } from './source.ts'

/** Folders of tools. Other folders with a dot are read, because manifests may be in `.k8s`. */
const SKIPPED = new Set([
  '.git',
  '.hg',
  '.svn',
  '.cache',
  '.terraform',
  '.terragrunt-cache',
  '.venv',
  'node_modules',
])

const YAML_FILE = /\.(ya?ml|json|jsonl|ndjson)$|^Kustomization$/i

export interface RepositoryOptions {
  /** Patterns of paths that are not read. */
  readonly exclude?: readonly string[] | undefined
  readonly tell: (notice: string) => void
  readonly mayBeSchema?: (path: string) => boolean
}

/**
 * The files around the paths that the user named. Its methods take real, absolute paths. It reads
 * each file once, and collects what is left out.
 */
export class Repository {
  /** The folders outside of which nothing is read unless the user named it. */
  readonly roots: readonly string[]
  readonly tell: (notice: string) => void
  /** Shared by all its files. */
  readonly budget: ReadingBudget = newReadingBudget()
  /** Those that `walk` has passed. */
  readonly schemaFiles: Set<string> = new Set()
  /** All files that `walk` has passed. */
  readonly passedFiles: Set<string> = new Set()
  /** The patterns of `exclude` that have matched nothing so far. */
  readonly unusedPatterns: Set<string>
  readonly #mayBeSchema: RepositoryOptions['mayBeSchema']
  /** The paths as the user wrote them, by their real paths. */
  readonly #names: Map<string, string>
  readonly #exclude: readonly string[]
  readonly #contents = new Map<string, FileContent>()
  readonly #leftOut = new Map<string, LeftOut>()
  /** Links that lead out of the repository. */
  readonly #outwardLinks = new Set<string>()

  /** @param paths files and folders that exist */
  constructor(paths: readonly string[], { exclude = [], tell, mayBeSchema }: RepositoryOptions) {
    this.#names = new Map(paths.map((path) => [realpathSync(path), path]))
    const folders = [...this.#names.keys()].map((path) => (isFolder(path) ? path : dirname(path)))
    this.roots = [...new Set(folders.map(rootOf))]
    this.#exclude = exclude.map((pattern) => join(pattern, '.'))
    this.unusedPatterns = new Set(this.#exclude)
    this.tell = tell
    this.#mayBeSchema = mayBeSchema
  }

  get leftOut(): LeftOut[] {
    return [...this.#leftOut.values()]
  }

  get namedFolders(): string[] {
    return [...this.#names.keys()].filter(isFolder)
  }

  leaveOut(one: LeftOut): void {
    this.#leftOut.set(one.reason, one)
  }

  /** The path for messages, which begins as the user's does. */
  nameOf(path: string): string {
    const [anchor = '', name = ''] = this.#anchorOf(path) ?? []
    return anchor === path ? name : join(name, relative(anchor, path))
  }

  #anchorOf(path: string): readonly [string, string] | undefined {
    const anchor = foldersUp(path).find((one) => this.#names.has(one))
    if (anchor !== undefined) return [anchor, this.#names.get(anchor) ?? anchor]
    return this.#names.entries().next().value
  }

  contains(path: string): boolean {
    return this.roots.some((root) => isWithin(path, root))
  }

  /** A pattern may count from the working directory or from the named folder. */
  isExcluded(path: string): boolean {
    if (this.#exclude.length === 0) return false
    const names = [relative('.', path), relative(this.#anchorOf(path)?.[0] ?? '.', path), path]
    const matching = this.#exclude.filter((pattern) =>
      names.some((name) => matchesGlob(name, pattern) || matchesGlob(name, `${pattern}/**`)),
    )
    for (const pattern of matching) this.unusedPatterns.delete(pattern)
    return matching.length > 0
  }

  hasOutwardLink(folder: string): boolean {
    this.walk(folder)
    return [...this.#outwardLinks].some((link) => isWithin(link, folder))
  }

  /**
   * Whether a run would read a file of the folder that a survey skips, such as the settings of kind.
   * A broken manifest doesn't count, because the run is to refuse it.
   */
  hasSkippedFile(folder: string): boolean {
    return this.#entriesOf(folder)
      .filter((entry) => entry.isFile() && isManifestName(entry.name))
      .map(({ name }) => this.peek(join(folder, name)))
      .some(({ objects, leftOut }) => objects.length === 0 && !leftOut)
  }

  /** The content of a file. What it lacks is noted as left out. */
  read(path: string, isManifest = false): FileContent {
    const content = this.peek(path, isManifest)
    if (content.leftOut) this.leaveOut(content.leftOut)
    return content
  }

  /** Like `read`, for a file that may turn out to be no manifest. */
  peek(path: string, isManifest = false): FileContent {
    if (!isManifest && this.isExcluded(path)) return { objects: [] }
    const content =
      this.#contents.get(path) ?? readManifestFile(path, this.nameOf(path), this, isManifest)
    this.#contents.set(path, content)
    return content
  }

  /** The YAML and JSON files in a folder and its subfolders, each once and in the order of names. */
  walk(top: string): string[] {
    const files = new Set<string>()
    const folders = new Set([top])
    for (const folder of folders) {
      for (const entry of this.#entriesOf(folder)) {
        const written = join(folder, entry.name)
        if (SKIPPED.has(entry.name) || this.isExcluded(written)) continue
        const path = entry.isSymbolicLink() ? this.#follow(written, top) : written
        if (path === undefined) continue
        const type = entry.isSymbolicLink() ? statSync(path) : entry
        if (type.isFile()) this.passedFiles.add(path)
        if (type.isDirectory()) folders.add(path)
        else if (type.isFile() && (YAML_FILE.test(entry.name) || TEMPLATE_FILE.test(entry.name)))
          files.add(path)
        else if (type.isFile() && this.#mayBeSchema?.(path)) this.schemaFiles.add(path)
      }
    }
    return [...files].toSorted()
  }

  #entriesOf(folder: string): Dirent[] {
    try {
      return readdirSync(folder, { withFileTypes: true })
    } catch (cause) {
      const name = this.nameOf(folder)
      this.leaveOut(invalid(name, new PreflightError(`${name} can't be read.`, { cause })))
      return []
    }
  }

  /** The path under which a link is read; undefined if it isn't. */
  #follow(link: string, top: string): string | undefined {
    const [target, path] = [realPath(link), this.nameOf(link)]
    const isYaml = YAML_FILE.test(basename(link))
    if (target === undefined) {
      if (isYaml) this.leaveOut({ kind: 'invalid', path, reason: `${path} is a broken link.` })
      return undefined
    }
    const isToFolder = isFolder(target)
    // A link to a parent would add all that is beside the named folder.
    if (isToFolder && isWithin(top, target)) return undefined
    // These files give a meaning to the folder of the link.
    const isMarker = /^(kustomization|Chart\.yaml)/i.test(basename(link))
    if (this.contains(target))
      return isToFolder || (isWithin(target, top) && !isMarker) ? target : link
    // As for kubectl, to name a folder is to name the files in it.
    if (!isToFolder && this.#names.has(dirname(link))) return link
    this.#outwardLinks.add(link)
    if (isYaml || isToFolder)
      this.leaveOut({ kind: 'external', path, reason: `${path} is a link out of the repository.` })
    return undefined
  }
}

/** The root of the git repository. Without git, it is the working directory or the folder itself. */
function rootOf(folder: string): string {
  const here = resolve('.')
  const root = foldersUp(folder).find((one) => existsSync(join(one, '.git')))
  return root ?? (isWithin(folder, here) && here !== dirname(here) ? here : folder)
}

/** The path itself, and then each of its parents. */
export function foldersUp(path: string): string[] {
  const parent = dirname(path)
  return parent === path ? [path] : [path, ...foldersUp(parent)]
}

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep)
}

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
}

/** Undefined if nothing is there, or if links lead in a circle. */
export function realPath(path: string): string | undefined {
  try {
    return realpathSync.native(path)
  } catch {
    return undefined
  }
}

export function isReadable(path: string): boolean {
  try {
    accessSync(path, constants.R_OK)
    return true
  } catch {
    return false
  }
}
