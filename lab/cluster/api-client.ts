import { Agent, request } from 'node:https'
import { parseAllDocuments } from 'yaml'
import { z } from 'zod'
import type { KeyPair } from './certificates.ts'

/** A Kubernetes object. The lab applies it unchanged, and reads only a few of its fields. */
export interface KubeObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: { readonly name: string; readonly namespace?: string }
  readonly [field: string]: unknown
}

/** The objects in one of the lab's own YAML files. */
export function objectsIn(text: string): KubeObject[] {
  return parseAllDocuments(text)
    .map((document) => document.toJS() as unknown)
    .filter((object): object is KubeObject => object !== null)
}

/** The error if the API server refuses a request. `status` is the HTTP status. */
class ApiServerError extends Error {
  readonly status: number

  constructor(status: number, message: string) {
    super(message)
    this.name = 'ApiServerError'
    this.status = status
  }
}

/** Waits for a change of an object that somebody may have deleted. */
export async function unlessGone(change: Promise<void>): Promise<void> {
  try {
    await change
  } catch (error) {
    if (!(error instanceof ApiServerError && error.status === 404)) throw error
  }
}

/**
 * The few parts of the Kubernetes API that the daemon needs, on plain HTTPS. The whole client
 * library would cost 40 MB and half a second of every boot.
 */
export class ApiClient {
  readonly #agent: Agent
  readonly #base: URL

  constructor(base: string, caCertificate: string, credentials: KeyPair) {
    this.#base = new URL(base)
    this.#agent = new Agent({
      ca: caCertificate,
      cert: credentials.certificate,
      key: credentials.key,
      keepAlive: true,
    })
  }

  get(path: string): Promise<unknown> {
    return this.#call('GET', path)
  }

  async delete(path: string): Promise<void> {
    await this.#call('DELETE', path)
  }

  async patch(path: string, changes: object): Promise<void> {
    await this.#call('PATCH', path, 'application/merge-patch+json', JSON.stringify(changes))
  }

  /** Creates the object or changes it to this state, by a server-side apply. */
  async apply(object: KubeObject): Promise<void> {
    const path = `${collectionPath(object)}/${object.metadata.name}`
    await this.#call(
      'PATCH',
      `${path}?fieldManager=zonefall-lab&force=true`,
      'application/apply-patch+yaml',
      JSON.stringify(object),
    )
  }

  close(): void {
    this.#agent.destroy()
  }

  #call(method: string, path: string, contentType?: string, body?: string): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const call = request(
        new URL(path, this.#base),
        {
          method,
          agent: this.#agent,
          timeout: 10_000,
          headers: contentType === undefined ? {} : { 'content-type': contentType },
        },
        (response) => {
          const chunks: Buffer[] = []
          response.on('data', (chunk: Buffer) => chunks.push(chunk))
          response.on('error', reject)
          response.on('end', () => {
            const text = Buffer.concat(chunks).toString()
            const status = response.statusCode ?? 0
            if (status >= 300) {
              reject(new ApiServerError(status, `${method} ${path}: ${status} ${messageOf(text)}`))
            } else resolve(text.startsWith('{') ? JSON.parse(text) : text)
          })
        },
      )
      call.on('timeout', () => call.destroy(new Error(`${method} ${path}: no answer in 10 s`)))
      call.on('error', reject)
      call.end(body)
    })
  }
}

const CLUSTER_SCOPED = new Set([
  'Namespace',
  'Node',
  'PersistentVolume',
  'ClusterRole',
  'ClusterRoleBinding',
  'CSIDriver',
  'StorageClass',
  'PriorityClass',
  'CustomResourceDefinition',
  'MutatingWebhookConfiguration',
  'NodePool',
  'NodeClass',
  'EC2NodeClass',
])

function collectionPath({ apiVersion, kind, metadata }: KubeObject): string {
  const root = apiVersion.includes('/') ? `/apis/${apiVersion}` : `/api/${apiVersion}`
  const plural = kind.endsWith('s') ? `${kind}es` : `${kind.replace(/y$/, 'ie')}s`
  const scope = CLUSTER_SCOPED.has(kind) ? '' : `/namespaces/${metadata.namespace ?? 'default'}`
  return `${root}${scope}/${plural.toLowerCase()}`
}

const statusMessage = z.object({ message: z.string() })

function messageOf(text: string): string {
  try {
    return statusMessage.parse(JSON.parse(text)).message
  } catch {
    return text
  }
}
