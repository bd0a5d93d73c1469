import { PreflightError } from '../../../base/model/errors.ts'
import { chooseSets, containerFor } from './database-sets.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { storageClassOf } from '../../kube/storage-class.ts'
import {
  type FoundService,
  type FoundSet,
  serviceSchema,
  statefulSetSchema,
} from './workload-schema.ts'
import { parse } from '../parse-object.ts'
import { isSubset, maySelect } from './selectors.ts'
import { claimNameOf, podNameOf, type SetNames } from './set-names.ts'
import { prefer } from '../../../base/std/prefer.ts'

/** One StatefulSet of a database. */
export interface WorkloadSet extends SetNames {
  readonly replicas: number
  readonly claims: readonly { readonly template: string; readonly storageClass?: string }[]
  /** The headless Service that gives its pods their names. Without one, another Service to them. */
  readonly governingService: string
}

/** The facts about manifests that scenarios need. */
export interface Workload {
  readonly namespace: string
  /**
   * The StatefulSets in the order of the manifests. There are several if each rack or zone has its
   * own, or if the replicas have one.
   */
  readonly sets: readonly [WorkloadSet, ...WorkloadSet[]]
  /** Set if the first StatefulSet has only the primary, and the others have its replicas. */
  readonly isLed?: true
  /** Replicas of all sets together. */
  readonly replicas: number
  /** The database's container in each pod. */
  readonly container: string
  readonly image?: string
  /**
   * The Services through which clients reach the database at an address of its own. A selector may
   * lead to some of the pods only, such as the primary.
   */
  readonly services: readonly {
    readonly name: string
    readonly selector: Readonly<Record<string, string>>
  }[]
  readonly port: number
  /** The kind of the objects that own its pods: `StatefulSet`, or that of an operator's object. */
  readonly owner: string
  /** Labels that all its pods have. Their claims need not have them. */
  readonly selector: Readonly<Record<string, string>>
}

/** A pod of a database. It may not exist yet. */
export interface WorkloadPod {
  readonly name: string
  readonly set: WorkloadSet
  readonly claims: readonly (WorkloadSet['claims'][number] & { readonly name: string })[]
}

interface Allowances {
  readonly mayLackVolumes?: boolean
  /** Whether `serviceName` may name no Service. Default: true. */
  readonly mayLackNames?: boolean
  /** Set if the StatefulSets are known to be one database, so that their `serviceName` may differ. */
  readonly mayHaveOwnServices?: boolean
}

/**
 * Finds a database's StatefulSets, its container and its Services.
 *
 * @param databasePort the port that clients of this database use: 9042 for Cassandra
 * @throws PreflightError that names what is missing, or which StatefulSets are not of one database
 */
export function findWorkload(
  objects: readonly ManifestObject[],
  databasePort: number,
  defaultNamespace = 'default',
  { mayLackVolumes = false, mayLackNames = true, mayHaveOwnServices = false }: Allowances = {},
): Workload {
  const services = objects
    .filter(({ object }) => object.kind === 'Service')
    .map((item) => parse(serviceSchema, item))
  const { sets: found, isLed } = chooseSets(
    objects
      .filter(({ object }) => object.kind === 'StatefulSet')
      .map((item) => ({ ...parse(statefulSetSchema, item), origin: item.origin })),
    services,
    databasePort,
    objects.filter(({ object }) => object.kind === 'ConfigMap' || object.kind === 'Secret'),
  )
  const [first, ...others] = found
  if (!first) {
    throw new PreflightError(`The manifests hold no StatefulSet, only ${kindsOf(objects)}.`, {
      hint: 'A run can deploy only servers with stable names. Apply these yourself, and test them with --existing.',
    })
  }
  const namespace = sameInAll('namespace', found, ({ metadata }) => {
    return metadata.namespace ?? defaultNamespace
  })
  if (!isLed && !mayHaveOwnServices)
    sameInAll('serviceName', found, ({ spec }) => spec.serviceName ?? '')
  const container = sameInAll('database container', found, (set) => {
    return containerFor(set, databasePort).name
  })
  for (const set of found) {
    refuseUnreachable(set, services, databasePort)
    if (!mayLackNames) refuseNameless(set, services)
    if (!mayLackVolumes) refuseVolumeless(set)
  }
  const describe = (set: FoundSet): WorkloadSet =>
    setOf(set, serviceOf(set, services, databasePort))
  const sets = [describe(first), ...others.map(describe)] as const
  const { image } = containerFor(first, databasePort)
  return {
    namespace,
    sets,
    ...(isLed ? { isLed } : {}),
    replicas: sets.reduce((sum, { replicas }) => sum + replicas, 0),
    container,
    ...(image === undefined ? {} : { image }),
    services: services
      .filter(({ spec }) => spec.clusterIP !== 'None' && leadsTo(spec, first, databasePort))
      .map(({ metadata: { name }, spec: { selector = {} } }) => ({ name, selector })),
    port: databasePort,
    owner: 'StatefulSet',
    selector: selectorOf(found),
  }
}

/**
 * @throws PreflightError if StatefulSets differ in something that all nodes of one database share
 */
function sameInAll(
  what: string,
  sets: readonly FoundSet[],
  valueOf: (set: FoundSet) => string,
): string {
  const [first = '', ...others] = sets.map(valueOf)
  const other = others.findIndex((value) => value !== first)
  if (other < 0) return first
  const names = [sets[0], sets[other + 1]].map((set) => set?.metadata.name ?? '')
  throw new PreflightError(
    `The StatefulSets ${names.join(' and ')} are not of one database: their ${what} is ${first} and ${others[other]}.`,
    {
      hint: 'Name the files of one database alone. If one of them has the replicas of the other, name the Service of the primary in its container: env: [{ name: PRIMARY_HOST, value: SERVICE }].',
    },
  )
}

/** @throws PreflightError for a StatefulSet without its headless Service */
function refuseNameless(
  { metadata, spec: { serviceName = '' }, origin }: FoundSet,
  services: readonly FoundService[],
): void {
  if (serviceName === '') {
    throw new PreflightError(`${origin}: StatefulSet ${metadata.name} has no serviceName.`, {
      hint: 'Name its headless Service there: without one the pods have no DNS names of their own.',
    })
  }
  if (services.some((service) => service.metadata.name === serviceName)) return
  throw new PreflightError(
    `${origin}: the Service "${serviceName}" that spec.serviceName names is missing.`,
    { hint: 'Without it the pods have no DNS names of their own.' },
  )
}

/** Kubernetes accepts a `serviceName` without a Service. Clients then need another one to the pods. */
function serviceOf(set: FoundSet, services: readonly FoundService[], databasePort: number): string {
  const { serviceName = '', template } = set.spec
  if (services.some(({ metadata }) => metadata.name === serviceName)) return serviceName
  const leading = services.filter(({ spec }) => leadsTo(spec, set, databasePort))
  const labels = template.metadata?.labels ?? {}
  const [best] = prefer(
    prefer(
      leading.filter(({ spec }) => spec.selector && maySelect(spec.selector, labels)),
      ({ spec }) => isSubset(spec.selector ?? {}, labels),
    ),
    ({ spec }) => spec.clusterIP === 'None',
  )
  return best?.metadata.name ?? serviceName
}

/** @throws PreflightError for a StatefulSet that clients can't reach by any Service */
function refuseUnreachable(
  set: FoundSet,
  services: readonly FoundService[],
  databasePort: number,
): void {
  const labels = set.spec.template.metadata?.labels ?? {}
  // Patroni itself keeps the endpoints of a Service without a selector.
  const isReachable = services.some(
    ({ spec }) =>
      (spec.selector ? maySelect(spec.selector, labels) : spec.clusterIP !== 'None') &&
      leadsTo(spec, set, databasePort),
  )
  if (isReachable) return
  throw new PreflightError(
    `No Service leads to port ${databasePort} of the pods of StatefulSet ${set.metadata.name}.`,
    { hint: 'Add the Service whose selector matches the pod template and whose port it is.' },
  )
}

/** Whether the pods that a Service selects are reached at this port. */
function leadsTo(
  { clusterIP, ports = [] }: FoundService['spec'],
  set: FoundSet,
  databasePort: number,
): boolean {
  // The name of a headless Service leads to the pods themselves, whatever ports it lists.
  if (clusterIP === 'None') return true
  const container = containerFor(set, databasePort)
  const names = (container.ports ?? [])
    .filter(({ containerPort }) => containerPort === databasePort)
    .map(({ name }) => name)
  return ports.some(({ port, targetPort = port }) =>
    typeof targetPort === 'string' ? names.includes(targetPort) : targetPort === databasePort,
  )
}

function refuseVolumeless({ metadata, spec, origin }: FoundSet): void {
  if (spec.volumeClaimTemplates?.length) return
  throw new PreflightError(
    `${origin}: StatefulSet ${metadata.name} has no volumeClaimTemplates, so its data is on no volume.`,
  )
}

function setOf({ metadata, spec }: FoundSet, governingService: string): WorkloadSet {
  const templates = spec.volumeClaimTemplates ?? []
  return {
    statefulSet: metadata.name,
    firstOrdinal: spec.ordinals?.start ?? 0,
    replicas: spec.replicas ?? 1,
    governingService,
    claims: templates.map((template) => {
      const storageClass = storageClassOf(template)
      return {
        template: template.metadata.name,
        ...(storageClass === undefined ? {} : { storageClass }),
      }
    }),
  }
}

/**
 * The labels that all pods have in common. They come from the selectors or, if these have no common
 * `matchLabels`, from the pod templates.
 */
function selectorOf(sets: readonly FoundSet[]): Readonly<Record<string, string>> {
  const matched = commonOf(sets.map(({ spec }) => spec.selector.matchLabels ?? {}))
  return Object.keys(matched).length > 0
    ? matched
    : commonOf(sets.map(({ spec }) => spec.template.metadata?.labels ?? {}))
}

function commonOf(labels: readonly Readonly<Record<string, string>>[]): Record<string, string> {
  const [first = {}, ...others] = labels
  return Object.fromEntries(
    Object.entries(first).filter(([key, value]) => others.every((other) => other[key] === value)),
  )
}

/**
 * The first pods of a database, in the order in which they are created. Several StatefulSets take turns,
 * so that each rack gets its first node before one gets its second. Pods that exceed the `replicas` of
 * the manifests come last, and are never a second primary.
 */
export function podsOf(
  { sets, isLed }: Pick<Workload, 'sets' | 'isLed'>,
  count: number,
): WorkloadPod[] {
  const turns = Array.from({ length: count }, (_, index) => sets.map((set) => ({ set, index })))
  const isMore = ({ set, index }: { set: WorkloadSet; index: number }): boolean =>
    index >= set.replicas
  return turns
    .flat()
    .filter((pod) => !(isLed && pod.set === sets[0] && isMore(pod)))
    .toSorted((a, b) => Number(isMore(a)) - Number(isMore(b)))
    .slice(0, count)
    .map(({ set, index }) => ({
      name: podNameOf(set, index),
      set,
      claims: set.claims.map((claim) => ({
        ...claim,
        name: claimNameOf(set, claim.template, index),
      })),
    }))
}

/** The names of the StatefulSets, for messages. */
export function setNames({ sets }: Pick<Workload, 'sets'>): string {
  return sets.map(({ statefulSet }) => statefulSet).join(', ')
}

/** The name by which the pods of its namespace know a pod. */
export function hostOf({ sets }: Pick<Workload, 'sets'>, pod: string): string {
  const set = sets.find(({ statefulSet }) => statefulSet === pod.replace(/-\d+$/, '')) ?? sets[0]
  return `${pod}.${set.governingService}`
}

function kindsOf(objects: readonly ManifestObject[]): string {
  return [...new Set(objects.map(({ object }) => object.kind))].join(', ') || 'nothing'
}
