import { HttpMethod, RequestContext } from '@kubernetes/client-node'
import { transientAware } from '../client/transient.ts'
import type { Cluster } from '../client/cluster.ts'

export interface PodRequest {
  readonly namespace: string
  readonly pod: string
  readonly port: number
  readonly method: 'GET' | 'POST'
  /** The path with its query. */
  readonly path: string
  readonly body?: string
  readonly timeoutMs: number
}

export interface PodResponse {
  readonly status: number
  /** The headers. Their names are in lower case. */
  readonly headers: Readonly<Record<string, string>>
  readonly text: string
}

/**
 * Sends an HTTP request to a pod's port through the API server, without a retry.
 *
 * @returns the answer, which may also be the API server's own refusal. The pod's program must mark
 *   its answers to show the difference.
 * @throws TransientApiError, or the error that ended the connection, when there was no complete
 *   answer in time
 */
export async function requestPod(cluster: Cluster, request: PodRequest): Promise<PodResponse> {
  const { namespace, pod, port, method, path, body, timeoutMs } = request
  const { connections } = cluster.kubeconfig
  const server = cluster.kubeconfig.getCurrentCluster()?.server ?? ''
  const url = `${server}/api/v1/namespaces/${namespace}/pods/${pod}:${port}/proxy${path}`
  const context = new RequestContext(url, HttpMethod[method])
  if (body !== undefined) context.setBody(body)
  await connections.prepare(context)
  const response = await transientAware(connections, timeoutMs).send(context).toPromise()
  return {
    status: response.httpStatusCode,
    headers: response.headers,
    text: await response.body.text(),
  }
}
