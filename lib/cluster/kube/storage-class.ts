import type { KubernetesObject, V1StorageClass } from '@kubernetes/client-node'

/**
 * The old annotation for `spec.storageClassName`. It is still valid, and wins if a claim has both.
 */
export const CLASS_ANNOTATION = 'volume.beta.kubernetes.io/storage-class'

/**
 * The annotations that make a StorageClass the default. One of them with the value `true` is
 * enough.
 */
export const DEFAULT_CLASS_ANNOTATIONS = [
  'storageclass.kubernetes.io/is-default-class',
  'storageclass.beta.kubernetes.io/is-default-class',
] as const

interface Annotated {
  readonly metadata?: {
    readonly name?: string
    readonly annotations?: Readonly<Record<string, string>> | null | undefined
    readonly creationTimestamp?: Date
  }
}

/**
 * The StorageClass that a claim, a claim template or a persistent volume names. Undefined means the
 * default one; `''` means none, so only a volume without a class fits.
 */
export function storageClassOf(
  claim: Annotated & { readonly spec?: { readonly storageClassName?: string | null | undefined } },
): string | undefined {
  return (
    claim.metadata?.annotations?.[CLASS_ANNOTATION] ?? claim.spec?.storageClassName ?? undefined
  )
}

/** Whether a StorageClass is marked as a default one. */
function isDefaultClass({ metadata }: Annotated): boolean {
  return DEFAULT_CLASS_ANNOTATIONS.some((key) => metadata?.annotations?.[key] === 'true')
}

/**
 * The class for claims that name none. It is the newest default. If several were made in the same
 * second, the first by name wins (Kubernetes 1.26 and later, `GetDefaultClass`). A class that
 * doesn't exist yet, such as one in manifests, counts as the newest.
 */
export function defaultClassOf<T extends Annotated>(classes: readonly T[]): T | undefined {
  const madeAt = ({ metadata }: T): number =>
    metadata?.creationTimestamp === undefined
      ? Number.POSITIVE_INFINITY
      : new Date(metadata.creationTimestamp).getTime()
  const newest = Math.max(...classes.filter((item) => isDefaultClass(item)).map(madeAt))
  return classes
    .filter((item) => isDefaultClass(item) && madeAt(item) === newest)
    .toSorted((a, b) => ((a.metadata?.name ?? '') < (b.metadata?.name ?? '') ? -1 : 1))[0]
}

/** The class for a claim that names this one; see `storageClassOf`. */
export function findStorageClass<T extends Annotated>(
  name: string | undefined,
  classes: readonly T[],
): T | undefined {
  return name === undefined
    ? defaultClassOf(classes)
    : classes.find(({ metadata }) => metadata?.name === name)
}

export function isClass<T extends KubernetesObject>(object: T): object is T & V1StorageClass {
  return object.kind === 'StorageClass' && 'provisioner' in object
}

/** The zones in which a class makes volumes; empty if it names none. */
export function allowedZonesOf({ allowedTopologies = [], parameters }: V1StorageClass): string[] {
  const zones = [
    ...allowedTopologies
      .flatMap(({ matchLabelExpressions = [] }) => matchLabelExpressions)
      .flatMap(({ key, values }) => (key.endsWith('zone') ? values : [])),
    ...((parameters?.['zones'] ?? parameters?.['zone'])?.split(/, */) ?? []),
  ]
  return [...new Set(zones)]
}
