import {
  AppsV1Api,
  CoordinationV1Api,
  CoreV1Api,
  DiscoveryV1Api,
  NetworkingV1Api,
  PolicyV1Api,
  StorageV1Api,
} from '@kubernetes/client-node'
import { resourceOf } from '../../lib/cluster/kube/resource-of.ts'

/** The harness's API clients, with the API group of each. */
const CLIENTS: readonly (readonly [group: string, methods: object])[] = [
  ['', CoreV1Api.prototype],
  ['apps', AppsV1Api.prototype],
  ['storage.k8s.io', StorageV1Api.prototype],
  ['policy', PolicyV1Api.prototype],
  ['coordination.k8s.io', CoordinationV1Api.prototype],
  ['discovery.k8s.io', DiscoveryV1Api.prototype],
  ['networking.k8s.io', NetworkingV1Api.prototype],
]

const METHOD =
  /\b((list|read|create|delete|patch|replace)(?:Namespaced)?([A-Z]\w*?)(Log|Scale|Eviction|Status)?(?:ForAllNamespaces)?)\(/g
/** Matches the path of a collection, as watches use it. */
const COLLECTION =
  /\/(?:api\/v1|apis\/([\w.]+)\/v\d+)(?:\/namespaces\/(?:\$\{\w+\}|[\w-]+))?\/([a-z]+)['`]/g
/** Matches the subresources of a pod that are streams. */
const STREAM = /\/pods\/\$\{pod\}(?::\$\{port\})?\/(exec|portforward|proxy)\b/g
/** Matches an object in the source code. */
const OBJECT = /apiVersion: '([\w./]+)',\s*kind: '(\w+)'/g

/** Rights as text: `get apps/statefulsets`, `create /pods/exec`. */
export type RightText = `${string} ${string}/${string}`

/**
 * The rights that the calls in source files need, in any namespace. They are found by the names of
 * client-node's methods, and by the paths of watches and streams.
 */
export function calledRights(sources: readonly string[]): ReadonlySet<RightText> {
  const found = new Set<RightText>()
  for (const source of sources) {
    for (const [, method = '', verb = '', kind = '', part] of source.matchAll(METHOD)) {
      const group = CLIENTS.find(([, methods]) => method in methods)?.[0]
      if (group === undefined) continue
      const below = part === undefined ? '' : `/${part.toLowerCase()}`
      const right = { read: 'get', replace: 'update' }[verb] ?? verb
      found.add(`${right} ${group}/${resourceOf(kind)}${below}`)
    }
    for (const [, group = '', resource = ''] of source.matchAll(COLLECTION)) {
      for (const verb of ['list', 'watch']) found.add(`${verb} ${group}/${resource}`)
    }
    if (source.includes('.changeStatus(')) {
      for (const { apiVersion, kind } of writtenObjects([source])) {
        found.add(`patch ${apiVersion.split('/')[0] ?? ''}/${resourceOf(kind)}/status`)
      }
    }
    for (const [, part = ''] of source.matchAll(STREAM)) {
      for (const verb of ['get', 'create']) found.add(`${verb} /pods/${part}`)
    }
  }
  return found
}

/** The rights to create these objects, to read them, and to undo that. */
export function rightsToMake(
  objects: readonly { readonly apiVersion: string; readonly kind: string }[],
): RightText[] {
  return objects.flatMap(({ apiVersion, kind }) => {
    const group = apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : ''
    return ['get', 'create', 'delete'].map(
      (verb): RightText => `${verb} ${group}/${resourceOf(kind)}`,
    )
  })
}

/** The objects in source files that will be created. */
export function writtenObjects(
  sources: readonly string[],
): { readonly apiVersion: string; readonly kind: string }[] {
  return sources.flatMap((source) =>
    [...source.matchAll(OBJECT)].map(([, apiVersion = '', kind = '']) => ({ apiVersion, kind })),
  )
}
