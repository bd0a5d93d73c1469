import { HttpMethod, type KubernetesObject, RequestContext } from '@kubernetes/client-node'
import { z } from 'zod'
import { type ClusterOptions, orAbsent, type ResourceType } from './cluster.ts'
import { PAGE_SIZE } from './lists.ts'
import { LiveKubeConfig } from './live-kubeconfig.ts'
import { retrying } from './transient.ts'

export type Listed<T = KubernetesObject> = T & { readonly metadata: { readonly name: string } }

const SEGMENT = /^[a-z0-9][-a-z0-9.]*$/

const groupSchema = z.object({
  preferredVersion: z.object({ groupVersion: z.string() }),
  versions: z.array(z.object({ groupVersion: z.string() })),
})
const resourcesSchema = z.object({
  resources: z.array(
    z.object({
      name: z.string(),
      kind: z.string(),
      namespaced: z.boolean(),
      verbs: z.array(z.string()),
    }),
  ),
})

/**
 * A client that can only list objects, whatever rights its user has. It can't list Secrets, and can't
 * name a subresource such as a pod's exec or log. Unlike the typed clients, it drops no unknown field.
 */
export class ListingClient {
  readonly context: string
  readonly server: string
  readonly #kubeconfig: LiveKubeConfig

  /** @throws PreflightError if the kubeconfig lacks the context */
  static async connect(options: ClusterOptions): Promise<ListingClient> {
    return new ListingClient(await LiveKubeConfig.open(options), options.context)
  }

  private constructor(kubeconfig: LiveKubeConfig, context: string) {
    this.context = context
    this.server = (kubeconfig.getCurrentCluster()?.server ?? '').replace(/\/$/, '')
    this.#kubeconfig = kubeconfig
  }

  async version(): Promise<string> {
    return z.object({ gitVersion: z.string() }).parse(await this.#get(['version'])).gitVersion
  }

  /** @param namespace undefined: all */
  async list<T extends KubernetesObject>(
    { apiVersion, kind, plural, isNamespaced }: ResourceType,
    namespace: string | undefined,
    labelSelector = '',
  ): Promise<Listed<T>[]> {
    if (plural === 'secrets') throw new Error('This client reads no Secret.')
    const path = [
      ...pathOf(apiVersion),
      ...(isNamespaced && namespace !== undefined ? ['namespaces', namespace] : []),
      plural,
    ]
    const pageSchema = z.object({
      items: z.array(z.custom<Listed<T>>()),
      metadata: z.object({ continue: z.string().default('') }),
    })
    const found: Listed<T>[] = []
    let next = ''
    do {
      const page = pageSchema.parse(
        await this.#get(path, { limit: String(PAGE_SIZE), labelSelector, continue: next }),
      )
      // The items of Kubernetes' own lists don't name their kind.
      found.push(...page.items.map((item) => Object.assign({ apiVersion, kind }, item)))
      next = page.metadata.continue
    } while (next !== '')
    return found
  }

  /** The kinds of an API group, each in its preferred version; none if the cluster lacks the group. */
  async typesOf(group: string): Promise<ResourceType[]> {
    const found = await orAbsent(this.#get(['apis', group]))
    if (found === undefined) return []
    const { preferredVersion, versions } = groupSchema.parse(found)
    const types = new Map<string, ResourceType>()
    for (const apiVersion of new Set(
      [preferredVersion, ...versions].map((one) => one.groupVersion),
    )) {
      const { resources } = resourcesSchema.parse(await this.#get(pathOf(apiVersion)))
      for (const { name: plural, kind, namespaced: isNamespaced, verbs } of resources) {
        if (verbs.includes('list') && !types.has(kind))
          types.set(kind, { apiVersion, kind, plural, isNamespaced })
      }
    }
    return [...types.values()]
  }

  async #get(
    path: readonly string[],
    query: Readonly<Record<string, string>> = {},
  ): Promise<unknown> {
    if (!path.every((segment) => SEGMENT.test(segment)))
      throw new Error(`This client only lists objects, so it doesn't read ${path.join('/')}.`)
    const { connections } = this.#kubeconfig
    const request = new RequestContext([this.server, ...path].join('/'), HttpMethod.GET)
    for (const [key, value] of Object.entries(query))
      if (value !== '') request.setQueryParam(key, value)
    request.setHeaderParam('Accept', 'application/json')
    await connections.prepare(request)
    const { body } = await retrying(connections).send(request).toPromise()
    return JSON.parse(await body.text())
  }
}

function pathOf(apiVersion: string): string[] {
  const [group = '', ...version] = apiVersion.split('/')
  return version.length === 0 ? ['api', group] : ['apis', group, version.join('/')]
}
