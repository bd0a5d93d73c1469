import { HttpMethod, RequestContext, type ResponseContext } from '@kubernetes/client-node'
import type { Cluster } from '../client/cluster.ts'
import { Connections } from '../client/connections.ts'
import { transientAware } from '../client/transient.ts'

/**
 * GET requests on a connection of their own, which can be thrown away when it dies without a word.
 * There is only one connection, because with several, one could be dead for a long time before a
 * call uses it.
 */
export class WatchConnection implements AsyncDisposable {
  readonly #server: string
  readonly #connections: Connections
  readonly #http: ReturnType<typeof transientAware>

  constructor({ kubeconfig }: Cluster) {
    this.#server = kubeconfig.getCurrentCluster()?.server ?? ''
    this.#connections = new Connections(kubeconfig, { sharesOne: true })
    this.#http = transientAware(this.#connections)
  }

  /**
   * Sends a GET request.
   *
   * @param path such as `/api/v1/nodes`
   * @throws TransientApiError when there is no answer this time; ApiError when it is a refusal
   */
  async get(
    path: string,
    query: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<ResponseContext> {
    const context = new RequestContext(`${this.#server}${path}`, HttpMethod.GET)
    for (const [name, value] of Object.entries(query)) context.setQueryParam(name, value)
    context.setHeaderParam('Accept', 'application/json')
    await this.#connections.prepare(context)
    context.setSignal(signal)
    return this.#http.send(context).toPromise()
  }

  /** Breaks the connection and all its requests. The next call makes a new one. */
  async reset(): Promise<void> {
    await this.#connections.reset()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.reset()
  }
}
