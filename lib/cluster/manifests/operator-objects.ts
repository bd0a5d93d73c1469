import type { ManifestObject } from './manifest-object.ts'

/** How a test deploys the objects of one operator. The folder of its database fills this in. */
export interface OperatorObjects {
  readonly title: string
  readonly group: string
  /** Other API groups, of its plugins for backups. A test leaves out their objects. */
  readonly backupGroups?: readonly string[]
  /** The Secrets and ConfigMaps that one of its objects names in fields of its own. */
  readonly references?: (object: object) => readonly Reference[]
  readonly kinds: Readonly<Record<string, OperatorKind>>
  /** The resources of its group that a run's role must allow. */
  readonly rights?: {
    /** A run creates them from manifests. */
    readonly deployed: readonly string[]
    /** They have the settings of a running database. */
    readonly read: readonly string[]
    /** A switchover patches them. */
    readonly switched: readonly string[]
  }
  /** Where the lab installs its own copy of the operator. */
  readonly labNamespace?: string
}

export interface OperatorKind {
  /** Why a test leaves out such objects, as a part of a sentence. */
  readonly leftOutBecause?: string
  /** Set if its pods get the run's labels and affinity only through a `spec.template`, which is optional. */
  readonly needsTemplate?: true
  /**
   * The field of `spec` with the labels and annotations of its pods and claims. Set it only if
   * `spec.affinity.nodeAffinity` is that of its pods.
   */
  readonly podMetadataField?: string
  /**
   * Changes the object so that its database starts empty and archives nothing. Without this, an
   * object that names an archive is refused.
   *
   * @returns the changes, each as the rest of a sentence about the object
   */
  readonly withoutLiveData?: (object: ManifestObject['object']) => string[]
  /** The claims that the operator makes; undefined if the object doesn't have the right fields. */
  readonly claims?: (object: object) => OperatorClaims | undefined
  /** The objects that the operator adds, as `Kind/name`. */
  readonly makes?: (object: ManifestObject['object']) => readonly string[]
  /** The account whose password is in this Secret, if the Secret must name it too. */
  readonly accountIn?: (object: ManifestObject['object'], secret: string) => string | undefined
}

export interface Reference {
  readonly kind: 'Secret' | 'ConfigMap'
  readonly name: string
  /** The servers start without it. */
  readonly isOptional: boolean
}

export interface OperatorClaims {
  /** All claims of the object have them, whoever has made it. */
  readonly labels: Readonly<Record<string, string>>
  /** The labels that the object hands down to them. */
  readonly inherited: Readonly<Record<string, string>>
  /** Their names without the ordinal. One that isn't at the end is written as `*`. */
  readonly prefixes: readonly string[]
}

let known: readonly OperatorObjects[] | undefined

export function setOperatorObjects(all: readonly OperatorObjects[]): void {
  known = all
}

export function allOperatorObjects(): readonly OperatorObjects[] {
  // With an empty list, a test would keep the ties to a live archive.
  if (!known) throw new Error('This process has not called setBuiltInDatabases.')
  return known
}

/** Undefined for Kubernetes' own groups, and for those of operators that zonefall can't adapt. */
export function operatorOfGroup(apiVersion: unknown): OperatorObjects | undefined {
  const [group = ''] = typeof apiVersion === 'string' ? apiVersion.split('/') : []
  if (!group.includes('.') || group.endsWith('.k8s.io')) return undefined
  return allOperatorObjects().find((operator) => operator.group === group)
}

export function operatorKindOf(object: {
  readonly apiVersion?: string
  readonly kind?: string
}): OperatorKind {
  return operatorOfGroup(object.apiVersion)?.kinds[object.kind ?? ''] ?? {}
}
