import { createServer } from 'node:http'
import type { KubernetesObject } from '@kubernetes/client-node'
import { TcpListener } from '../../lib/base/std/tcp-listener.ts'
import { KINDS } from './kinds.ts'
import type { Moment } from './recording.ts'
import { PATRONI } from './tap-servers.ts'

const API_PATH =
  /^\/(?:api|apis)\/(?<apiVersion>v1|[^/]+\/[^/]+)(?:\/namespaces\/(?<namespace>[^/]+))?(?:\/(?<plural>[^/]+))?(?:\/(?<name>[^/]+))?$/

/** Answers the reads of Kubernetes' API from a recording. Other kinds are forbidden. */
export function serveObjects(now: () => Moment): Promise<TcpListener> {
  const server = createServer(({ url = '', method }, response) => {
    const [code, body] = method === 'GET' ? answer(new URL(url, 'http://api'), now()) : [403]
    response.writeHead(code, { 'content-type': 'application/json' })
    response.end(
      JSON.stringify(body ?? { kind: 'Status', code, message: `${url} is not recorded` }),
    )
  })
  return TcpListener.open(server)
}

function answer({ pathname, searchParams }: URL, { objects, answers }: Moment): [number, unknown?] {
  const configuration = answers[PATRONI.question]
  if (pathname === PATRONI.path) {
    return configuration && 'value' in configuration ? [200, configuration.value] : [503]
  }
  const { apiVersion, namespace, plural, name } = API_PATH.exec(pathname)?.groups ?? {}
  const kinds = KINDS.filter(([version]) => version === apiVersion)
  // Every cluster has this API, so it can't be absent as an operator's can.
  if (apiVersion === 'admissionregistration.k8s.io/v1') return [403]
  if (plural === undefined) {
    const resources = kinds.flatMap(([, kind, named]) => {
      const one = objects.find((object) => object.kind === kind)
      return one ? [{ kind, name: named, namespaced: one.metadata?.namespace !== undefined }] : []
    })
    return resources.length === 0 ? [404] : [200, { resources }]
  }
  const kind = kinds.find(([, , named]) => named === plural)?.[1]
  if (kind === undefined) return [403]
  const items = objects.filter(
    (object) =>
      object.kind === kind &&
      (namespace === undefined || object.metadata?.namespace === namespace) &&
      matches(searchParams.get('labelSelector'), object.metadata?.labels ?? {}) &&
      matches(searchParams.get('fieldSelector'), fieldsOf(object)),
  )
  if (name === undefined) return [200, { apiVersion, kind: `${kind}List`, metadata: {}, items }]
  const found = items.find(({ metadata }) => metadata?.name === name)
  return found ? [200, found] : [404]
}

function fieldsOf({
  metadata,
  reason = '',
}: KubernetesObject & { reason?: string }): Record<string, string> {
  return { 'metadata.name': metadata?.name ?? '', reason }
}

function matches(selector: string | null, values: Readonly<Record<string, string>>): boolean {
  return (selector?.split(',') ?? []).every((term) => {
    const [key = '', value] = term.split('=')
    return value === undefined ? key in values : values[key] === value
  })
}
