import { parseManifests } from '../../../cluster/manifests/manifests.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'

/** One object. `rest` has its other fields as YAML. */
export function object(
  apiVersion: string,
  kind: string,
  name: string,
  rest = '',
): ManifestObject[] {
  return parseManifests(
    `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: { name: ${name} }\n${rest}`,
    'db.yaml',
  )
}

export function cluster(spec: string): ManifestObject[] {
  return object('postgresql.cnpg.io/v1', 'Cluster', 'pg', `spec: { ${spec} }`)
}

interface Options {
  readonly name?: string
  readonly kind?: string
  readonly replicas?: number
  /** More fields of the container, and of the pod. */
  readonly container?: string
  readonly pod?: string
}

/** A workload and its headless Service. */
export function servers(
  image: string,
  port: number,
  { name = 'db', kind = 'StatefulSet', replicas = 3, container = '', pod = '' }: Options = {},
): ManifestObject[] {
  const spec = `spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      containers: [{ name: main, image: "${image}", ports: [{ containerPort: ${port} }], ${container} }]
      ${pod}
`
  const stateful = `  serviceName: ${name}
  volumeClaimTemplates: [{ metadata: { name: data }, spec: {} }]`
  return [
    ...object('apps/v1', kind, name, kind === 'StatefulSet' ? spec + stateful : spec),
    ...object('v1', 'Service', name, `spec: { clusterIP: None, selector: { app: ${name} } }`),
  ]
}
