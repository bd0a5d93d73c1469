import {
  ApisApi,
  AppsV1Api,
  AuthorizationV1Api,
  type Configuration,
  CoordinationV1Api,
  CoreV1Api,
  createConfiguration,
  DiscoveryV1Api,
  HttpMethod,
  type KubernetesListObject,
  type KubernetesObject,
  KubernetesObjectApi,
  NetworkingV1Api,
  PatchStrategy,
  PolicyV1Api,
  ResponseContext,
  ServerConfiguration,
  StorageV1Api,
  VersionApi,
} from '@kubernetes/client-node'
import { allPages, type List, PAGE_SIZE, paged } from './lists.ts'
import { LiveKubeConfig } from './live-kubeconfig.ts'
import { ApiError, retrying } from './transient.ts'

export interface ClusterOptions {
  /** Path of the kubeconfig, or several paths in the form of KUBECONFIG. */
  readonly kubeconfig: string
  readonly context: string
  /** The user to act as, who may have fewer rights than the kubeconfig's user. */
  readonly impersonate?: string
  /** Replaces the budgets `apiCall` and `apiAway`, in milliseconds. */
  readonly callTimeoutMs?: number
}

export interface ResourceType {
  readonly apiVersion: string
  readonly kind: string
  /** As RBAC names it: `statefulsets`. */
  readonly plural: string
  readonly isNamespaced: boolean
}

/**
 * A cluster's API as one user sees it, with typed clients. Every request has a time limit, and every
 * list is read in pages.
 */
export class Cluster {
  readonly context: string
  /** The kubeconfig from which client-node makes exec, watches and port forwarding. */
  readonly kubeconfig: LiveKubeConfig
  readonly core: CoreV1Api
  readonly apps: AppsV1Api
  readonly storage: StorageV1Api
  readonly policy: PolicyV1Api
  readonly coordination: CoordinationV1Api
  readonly discovery: DiscoveryV1Api
  readonly networking: NetworkingV1Api
  readonly auth: AuthorizationV1Api
  readonly groups: ApisApi
  readonly version: VersionApi
  /** The client for objects of any kind. */
  readonly objects: ObjectApi

  /**
   * Reads the kubeconfig and makes the clients. It calls no server.
   *
   * @throws PreflightError when the files can't be read or parsed, or don't have everything that
   *   the context needs.
   */
  static async connect(options: ClusterOptions): Promise<Cluster> {
    return new Cluster(await LiveKubeConfig.open(options), options)
  }

  private constructor(kubeconfig: LiveKubeConfig, options: ClusterOptions) {
    const { connections } = kubeconfig
    const configuration: Configuration = createConfiguration({
      baseServer: new ServerConfiguration(kubeconfig.getCurrentCluster()?.server ?? '', {}),
      authMethods: { default: kubeconfig },
      httpApi: retrying(connections, options.callTimeoutMs, options.callTimeoutMs),
    })
    this.context = options.context
    this.kubeconfig = kubeconfig
    this.core = paged(new CoreV1Api(configuration))
    this.apps = paged(new AppsV1Api(configuration))
    this.storage = paged(new StorageV1Api(configuration))
    this.policy = paged(new PolicyV1Api(configuration))
    this.coordination = paged(new CoordinationV1Api(configuration))
    this.discovery = paged(new DiscoveryV1Api(configuration))
    this.networking = paged(new NetworkingV1Api(configuration))
    this.auth = new AuthorizationV1Api(configuration)
    this.groups = new ApisApi(configuration)
    this.version = new VersionApi(configuration)
    this.objects = new ObjectApi(configuration)
  }
}

/** HTTP status of an API server's refusal; undefined for any other error. */
export function statusOf(error: unknown): number | undefined {
  return error instanceof ApiError ? error.status : undefined
}

/**
 * The status with which the API server finally refused a call, which then did not happen. It also
 * looks at the error's causes. Undefined for time-outs, 408, 5xx and after a lost answer, because the call may have
 * happened then.
 */
export function refusalOf(error: unknown): number | undefined {
  if (error instanceof ApiError && error.followsLostAnswer) return undefined
  const status = statusOf(error)
  if (status !== undefined) {
    return status >= 400 && status < 500 && status !== 408 ? status : undefined
  }
  return error instanceof Error && error.cause !== undefined ? refusalOf(error.cause) : undefined
}

/** The answer to a call; undefined if the API server says that there is no such object. */
export async function orAbsent<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (statusOf(error) === 404) return undefined
    throw error
  }
}

/** An error with its causes, in one line. */
export function explainApiError(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const said = error.message || ('code' in error ? String(error.code) : error.name)
  if (error.cause === undefined) return said
  const why = explainApiError(error.cause)
  return said.includes(why) ? said : `${said}: ${why}`
}

/**
 * client-node's API for objects of any kind, changed to send objects exactly as they are written.
 * client-node 2.0 itself sends only the fields of its own types. It would drop a misspelt field, or
 * a field that is newer than client-node, before the API server could see it.
 */
class ObjectApi extends KubernetesObjectApi {
  /**
   * Creates an object. As in kubectl, a field that the API server doesn't know is an error.
   *
   * @param dryRun `All`: creates nothing, and only returns the result that it would have
   * @throws ApiError
   */
  override async create<T extends KubernetesObject>(
    object: T,
    _pretty?: string,
    dryRun?: 'All',
  ): Promise<T> {
    const path = await this.specUriPath(object, 'create')
    const request = this.configuration.baseServer.makeRequestContext(path, HttpMethod.POST)
    request.setQueryParam('fieldValidation', 'Strict')
    if (dryRun !== undefined) request.setQueryParam('dryRun', dryRun)
    request.setHeaderParam('Accept', 'application/json')
    request.setHeaderParam('Content-Type', 'application/json')
    request.setBody(JSON.stringify(object))
    return this.requestPromise(request)
  }

  /** Reads all pages of a list. */
  override async list<T extends KubernetesObject>(
    apiVersion: string,
    kind: string,
    namespace?: string,
    _pretty?: string,
    _exact?: boolean,
    _export?: boolean,
    fieldSelector?: string,
    labelSelector?: string,
  ): Promise<KubernetesListObject<T>> {
    const metadata = namespace === undefined ? {} : { namespace }
    const path = await this.specUriPath({ apiVersion, kind, metadata }, 'list')
    const { baseServer, authMethods, httpApi } = this.configuration
    // client-node would drop the link to the next page from the list of a custom kind.
    const whole = await allPages(async (next): Promise<List> => {
      const request = baseServer.makeRequestContext(path, HttpMethod.GET)
      const query = { fieldSelector, labelSelector, limit: String(PAGE_SIZE), continue: next }
      for (const [key, value] of Object.entries(query)) if (value) request.setQueryParam(key, value)
      request.setHeaderParam('Accept', 'application/json')
      await authMethods.default?.applySecurityAuthentication(request)
      const { body } = await httpApi.send(request).toPromise()
      return JSON.parse(await body.text())
    })
    return this.typed<KubernetesListObject<T> & KubernetesObject>(whole)
  }

  /** An object from the API server, in the form that the typed clients return: its times are Dates. */
  typed<T extends KubernetesObject = KubernetesObject>(object: object): Promise<T> {
    const json = JSON.stringify(object)
    const body = {
      text: async () => json,
      binary: async () => Buffer.from(json),
      stream: () => null,
    }
    return this.processResponse(
      new ResponseContext(200, { 'content-type': 'application/json' }, body),
    )
  }

  /** Does what `kubectl apply --server-side --force-conflicts` does. @throws ApiError */
  async apply(object: KubernetesObject): Promise<KubernetesObject> {
    const path = await this.specUriPath(object, 'patch')
    const request = this.configuration.baseServer.makeRequestContext(path, HttpMethod.PATCH)
    request.setQueryParam('fieldManager', 'zonefall')
    request.setQueryParam('force', 'true')
    request.setHeaderParam('Accept', 'application/json')
    request.setHeaderParam('Content-Type', PatchStrategy.ServerSideApply)
    request.setBody(JSON.stringify(object))
    return this.requestPromise(request)
  }

  /** Changes fields of an object's status, as operators and their tools do. @throws ApiError */
  async changeStatus(
    header: KubernetesObject,
    status: Readonly<Record<string, unknown>>,
  ): Promise<KubernetesObject> {
    const path = `${await this.specUriPath(header, 'patch')}/status`
    const request = this.configuration.baseServer.makeRequestContext(path, HttpMethod.PATCH)
    request.setHeaderParam('Accept', 'application/json')
    request.setHeaderParam('Content-Type', PatchStrategy.MergePatch)
    request.setBody(JSON.stringify({ status }))
    return this.requestPromise(request)
  }

  /** Whether the API server has a kind. */
  async knows(apiVersion: string, kind: string): Promise<boolean> {
    return (await this.typeOf(apiVersion, kind)) !== undefined
  }

  /** Undefined if the API server lacks the kind. */
  async typeOf(apiVersion: string, kind: string): Promise<ResourceType | undefined> {
    const found = await orAbsent(this.resource(apiVersion, kind))
    return found && { apiVersion, kind, plural: found.name, isNamespaced: found.namespaced }
  }
}
