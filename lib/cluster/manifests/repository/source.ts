import type { PreflightError } from '../../../base/model/errors.ts'
import type { ManifestObject } from '../manifest-object.ts'

/** Objects that are deployed together: plain files, an overlay, a chart, or what Flux or Argo CD applies. */
export interface Source {
  /** Its path, and more if that is not unique. */
  readonly name: string
  readonly objects: readonly SourceObject[]
  /** The arguments after `--manifests` with which a run reads it. Absent for plain files. */
  readonly args?: readonly string[]
  /** The real path of the chart that it was rendered from. */
  readonly chart?: string
  /** Without `args`: the files and folders from which a run can take its objects. */
  readonly paths?: readonly SourcePath[]
  /** The shell command that prints its objects, if they differ from those in its files. */
  readonly command?: string
  /** What may change its objects, and was not applied to them. */
  readonly unapplied?: readonly Unapplied[]
  /** The same for the defaults of these variables. */
  readonly unsettled?: (variable: Variable) => Unapplied | undefined
  /** Why no command deploys these very objects. */
  readonly noCommand?: string
  /** Set if it could not be rendered, so that its objects only show what it contains. */
  readonly isGuess?: true
}

/** Something that was assumed, skipped or not applied, and that could change the answer for a database. */
export interface Unapplied {
  /** Sentences. */
  readonly reason: string
  /** The file that has it. */
  readonly path?: string | undefined
  /** The shell command that gives the answer with it. */
  readonly command?: string | undefined
  /** Set if it was read, so that `accept-unread` doesn't cover it. */
  readonly wasRead?: true
}

/** What one `--manifests` reads. */
export interface SourcePath {
  readonly args: readonly string[]
  readonly objects: readonly ManifestObject[]
  /** Whether it is one of several paths that the user named. */
  readonly isNamed: boolean
  /** Set if a run could also take its files one by one. */
  readonly isPlainFolder?: true
  /** Set if that folder also has YAML that the survey skips. A run would read it. */
  readonly hasSkippedFile?: boolean
}

export interface SourceObject extends ManifestObject {
  /** The variables in it for which the repository has no value. */
  readonly variables?: readonly Variable[]
}

export interface Variable {
  readonly name: string
  /** The default that was put in its place; null if it has none. */
  readonly assumed: string | null
  /** Such as `spec.instances`. */
  readonly field: string
}

/**
 * Why a part of a repository was not read.
 *
 * - `invalid`: it is meant for Kubernetes, but can't be parsed or rendered.
 * - `unresolved`: the number of a database's servers is a variable without a value.
 * - `encrypted`: its content is unknown. `secret`: it is an encrypted Secret, and so no database.
 * - `external`: it is outside the repository, or another program has to make it.
 * - `release`: it installs a chart, or a folder of another repository, that is not known as a database.
 * - `unused`: the kustomization of its folder doesn't list it.
 */
export type LeftOutKind =
  | 'invalid'
  | 'unresolved'
  | 'encrypted'
  | 'secret'
  | 'external'
  | 'release'
  | 'unused'

export interface LeftOut {
  readonly kind: LeftOutKind
  readonly path: string
  /** A sentence that names the path. */
  readonly reason: string
  readonly hint?: string
  /** For a release: its chart or folder. */
  readonly chart?: string
}

export function invalid(path: string, { message, hint, cause }: PreflightError): LeftOut {
  const reason = cause instanceof Error ? `${message} (${cause.message})` : message
  return { kind: 'invalid', path, reason, ...(hint !== undefined && { hint }) }
}

/** The start of an origin whose line counts in the output of a kustomization. */
export const RENDERED = 'kubectl kustomize '

/** The file of `db.yaml:12`, or the folder of a kustomization. */
export function fileOf(origin: string): string {
  return origin.slice(origin.startsWith(RENDERED) ? RENDERED.length : 0).replace(/:\d+$/, '')
}

export const withoutLogin = (url: string): string =>
  url.replace(/\/\/(?:[^/:@]*:(?!\d+\/)[^@]*|[^/@]*)@/, '//')
