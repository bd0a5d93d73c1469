/** What belongs to a database, so that a run deploys all that a survey has judged. */
import { listAt, textAt, valueAt } from '../../base/std/fields.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { textsIn } from '../../cluster/manifests/without-nulls.ts'
import type { Configuration } from '../server-config/configuration.ts'
import { type Client, requestsOf } from '../server-config/requests.ts'
import { autoscalerOf } from './autoscalers.ts'
import type { DiscoveredDatabase } from './discover.ts'
import type { Part } from './parts.ts'
import type { Subject } from './rule.ts'
import type { Surroundings } from './surroundings.ts'
import { shownSystem } from './which-system.ts'
import { allSystems } from './catalog.ts'
import type { PodConfig } from '../server-config/pod-config.ts'
import { expanded } from '../server-config/variables.ts'
import { cached } from './node-index.ts'

/** The kinds that other objects refer to by name. */
const REFERRED = /^(Secret|ConfigMap|PersistentVolume(Claim)?|ServiceAccount|Role|StorageClass)$/
const WITHOUT_NAMESPACE = /^(PersistentVolume|StorageClass)$/
const DEFAULT_CLASS = 'storageclass.kubernetes.io/is-default-class'

// Each database of a namespace asks about all of its workloads.
const knownHosts = new WeakMap<Part, string[]>()
const knownWords = new WeakMap<Configuration, Set<string>>()
const knownPrograms = new WeakMap<Configuration, string[]>()

/**
 * Its servers, proxies and stores, the workloads that set it up, what selects or scales its pods, and
 * all that these refer to.
 */
export function belongingsOf(
  database: DiscoveredDatabase,
  objects: readonly ManifestObject[],
): Set<ManifestObject> {
  const { namespace, parts, proxies, around } = database
  const workloads = [...parts, ...proxies, ...storesOf(database)]
  const pods = workloads.flatMap(({ members }) => members.flatMap(({ pod }) => pod ?? []))
  const ids = new Set([
    ...workloads.map(({ kind, name }) => `${kind}/${name}`),
    ...setupWorkloads(database),
    ...servicesOf(workloads, around).map((name) => `Service/${name}`),
    ...pods
      .flatMap(around.budgetsOf)
      .map(({ metadata }) => `PodDisruptionBudget/${metadata?.name}`),
  ])
  return withReferences(ids, namespace, objects)
}

/** The objects with ids such as `Job/schema`, what scales them, and all that they refer to. */
export function withReferences(
  ids: ReadonlySet<string>,
  namespace: string,
  objects: readonly ManifestObject[],
): Set<ManifestObject> {
  const near = objects.filter(
    ({ object: { kind = '', metadata } }) =>
      (metadata.namespace || namespace) === namespace || WITHOUT_NAMESPACE.test(kind),
  )
  const found = new Set(
    near.filter(({ object }) => {
      const scaled = autoscalerOf(object)?.target
      return ids.has(`${scaled?.kind ?? object.kind}/${scaled?.name ?? object.metadata.name}`)
    }),
  )
  const referred = near.flatMap((one) => namesOf(one).map((name) => ({ name, one })))
  const byName = Map.groupBy(referred, ({ name }) => name)
  // The loop also visits what it adds.
  for (const user of found)
    for (const name of referencesOf(user))
      for (const { one } of byName.get(name) ?? []) found.add(one)
  return found
}

/** The auxiliary databases that its settings name, such as the store in which it elects a leader. */
function storesOf({ namespace, config, around }: DiscoveredDatabase): Part[] {
  const words = wordsOf(config)
  return around
    .workloadsIn(namespace)
    .filter((part) => part.isStateful && hostsOf([part], around).some((host) => words.has(host)))
    .filter((part) => shownSystem(part, around)?.products.every(({ isAuxiliary }) => isAuxiliary))
}

/** The names by which other objects bring this one along. */
function namesOf({ object }: ManifestObject): string[] {
  const { kind = '', metadata } = object
  if (kind === 'RoleBinding')
    return listAt(object, 'subjects').flatMap((one) => textAt(one, 'name') ?? [])
  if (!REFERRED.test(kind)) return []
  return [
    metadata.name,
    metadata.annotations?.[DEFAULT_CLASS] === 'true' ? DEFAULT_CLASS : [],
    (kind === 'PersistentVolume' && textAt(object, 'spec.storageClassName')) || [],
  ].flat()
}

function referencesOf({ object }: ManifestObject): string[] {
  const claims =
    object.kind === 'PersistentVolumeClaim' ? [object] : listAt(object, 'spec.volumeClaimTemplates')
  const usesDefault = claims.some((claim) => valueAt(claim, 'spec.storageClassName') === undefined)
  const named = textsIn([valueAt(object, 'spec'), valueAt(object, 'roleRef')])
  return usesDefault ? [...named, DEFAULT_CLASS] : named
}

/** `Job/schema` for each Job that talks to the database, and for any workload that has its schema. */
function setupWorkloads(database: DiscoveredDatabase): string[] {
  const { namespace, system, around } = database
  const clients = system?.clients ?? []
  const { jobs, withSchema } = around.fromScripts(namespace, candidatesIn)
  const isTalking = (job: Configuration): boolean =>
    namesHostOf(job, database) || job.pods.some((pod) => speaksThrough(pod, clients))
  return [...new Set([...jobs, ...withSchema])]
    .filter((one) => !addressesAnother(one, database, clients))
    .filter((one) => (jobs.includes(one) && isTalking(one)) || system?.schema?.isSetBy(one))
    .flatMap(({ pods }) => pods.map(({ workload }) => workload))
}

/** `Deployment/api` for each workload of its namespace that names one of its hosts, or runs one of its clients. */
export function workloadsTalkingTo(database: DiscoveredDatabase): Set<string> {
  const clients = database.system?.clients ?? []
  const talking = database.around
    .fromScripts(database.namespace, allIn)
    .filter(
      (one) => namesHostOf(one, database) || one.pods.some((pod) => speaksThrough(pod, clients)),
    )
  return new Set(talking.flatMap(({ pods }) => pods.map(({ workload }) => workload)))
}

function allIn(_all: string, workloads: readonly Configuration[]): readonly Configuration[] {
  return workloads
}

function candidatesIn(
  _all: string,
  workloads: readonly Configuration[],
): Record<'jobs' | 'withSchema', Configuration[]> {
  return {
    jobs: workloads.filter((one) => one.hasWorkload(/^(Cron)?Job\//)),
    withSchema: workloads.filter((one) => allSystems().some(({ schema }) => schema?.isSetBy(one))),
  }
}

/** A client of HTTP may talk to anything, so it doesn't count. */
function speaksThrough(pod: PodConfig, clients: readonly Client[]): boolean {
  return requestsOf(pod, clients).some(({ client }) => !client.program.test('curl'))
}

/** Whether a workload gives a client the host of another database, and never names this one. */
export function addressesAnother(
  workload: Configuration,
  database: Subject,
  clients: readonly Client[],
): boolean {
  const { parts } = database
  const isOwn = workload.pods.some((pod) =>
    parts.some(({ kind, name }) => pod.workload === `${kind}/${name}`),
  )
  if (isOwn || namesHostOf(workload, database)) return false
  const programs = cached(knownPrograms, workload, () => programsWithHost(workload, database))
  return programs.some((program) => clients.some((client) => client.program.test(program)))
}

/** The programs of a workload that get the host of any database of the namespace. */
function programsWithHost(workload: Configuration, { namespace, around }: Subject): string[] {
  const variables = workload.scriptVariables
  const stateful = around.workloadsIn(namespace).filter(({ isStateful }) => isStateful)
  const isHost = (word: string): boolean => {
    const [host = ''] = expanded(word, variables).split(/[.:]/)
    return stateful.some(
      (part) => hostsOf([part], around).includes(host) && shownSystem(part, around),
    )
  }
  // The value of another option, such as a user, may have the name of a database.
  const hasHost = (args: readonly string[]): boolean =>
    args.some((word, at) => !/^-(?!h$|-host$)/.test(args[at - 1] ?? '') && isHost(word))
  return workload.pods
    .flatMap(({ commands }) => commands)
    .filter(({ value }) => hasHost(value))
    .map(({ program }) => program)
}

function wordsOf(workload: Configuration): Set<string> {
  return cached(knownWords, workload, () => new Set(workload.text.split(/[^\w-]+/)))
}

export function namesHostOf(workload: Configuration, { parts, proxies, around }: Subject): boolean {
  const words = wordsOf(workload)
  return hostsOf([...parts, ...proxies], around).some((host) => words.has(host))
}

/** Whether it names a host together with the database's namespace, as in `ring.shop`. */
export function namesFullHostOf({ text }: Configuration, database: Subject): boolean {
  const { namespace, parts, proxies, around } = database
  if (!text.includes(`.${namespace}`)) return false
  const names = text.split(/[^\w.-]+/)
  return hostsOf([...parts, ...proxies], around).some((host) =>
    names.some((name) => `.${name}.`.includes(`.${host}.${namespace}.`)),
  )
}

function hostsOf(parts: readonly Part[], around: Surroundings): string[] {
  return parts.flatMap((part) =>
    cached(knownHosts, part, () => [
      ...new Set(servicesOf([part], around)),
      ...part.members.map(({ name }) => name),
    ]),
  )
}

function servicesOf(parts: readonly Part[], around: Surroundings): string[] {
  return parts
    .flatMap(({ members }) => members.flatMap(({ pod }) => (pod ? around.servicesOf(pod) : [])))
    .flatMap(({ metadata }) => metadata?.name ?? [])
}
