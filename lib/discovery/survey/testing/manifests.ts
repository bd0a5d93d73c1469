import type { V1Container } from '@kubernetes/client-node'
import { ZONE_LABEL } from '../../../cluster/kube/volume-affinity.ts'
import { assess, dataMounts, peersOf, type TestObject, type Workload } from './objects.ts'

interface Manifest extends Workload {
  /** The content of a ConfigMap that its pods mount. */
  readonly file?: string
  /** Default: the name of the file in which its image takes settings. */
  readonly fileName?: string
  /** The spec of its claim template. */
  readonly claim?: object
  /** The labels of the pods that its constraint spreads. Default: its own. */
  readonly spread?: Record<string, string>
}

/** The settings without which a Kafka has risks. */
export const KAFKA_COPIES = {
  KAFKA_DEFAULT_REPLICATION_FACTOR: '3',
  KAFKA_MIN_INSYNC_REPLICAS: '2',
}

function fileNameOf(image: string): string {
  if (/mysql|mariadb/.test(image)) return 'my.cnf'
  if (/kafka|zookeeper/.test(image)) return 'server.properties'
  return /redis|rabbitmq|mongo|haproxy/.test(image) ? 'server.conf' : 'server.yaml'
}

export function object(kind: string, name: string, fields: object): TestObject[] {
  return [{ apiVersion: 'v1', kind, metadata: { name }, ...fields }]
}

/** Makes an operator's objects of one kind. */
export function maker(kind: string, group: string, name = 'db') {
  return (spec: object, metadata: object = {}): TestObject[] =>
    object(kind, name, { apiVersion: `${group}/v1`, spec, metadata: { name, ...metadata } })
}

/** Mounts the volume with the file, unless a test has done that. Only for MySQL does the folder matter. */
function withFile<Container extends V1Container>(containers: Container[]): Container[] {
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts)
  if (mounts.some(({ name }) => name === 'file')) return containers
  const mount = { name: 'file', mountPath: '/etc/mysql/conf.d' }
  return containers.map((one) =>
    Object.assign({}, one, { volumeMounts: [...(one.volumeMounts ?? []), mount] }),
  )
}

/** A workload whose pods are spread over the zones. */
export function manifest(
  name: string,
  image: string,
  replicas: number,
  { kind = 'StatefulSet', file, claim = {}, spread = { app: name }, ...more }: Manifest = {},
): TestObject[] {
  const peers = file?.includes('gcomm:') ? {} : peersOf(image)
  const env = Object.entries({ ...peers, ...more.env }).map(([key, value]) => ({
    name: key,
    value,
  }))
  const template = {
    metadata: { labels: { app: name, ...more.labels } },
    spec: {
      containers: [
        {
          name: 'main',
          image,
          env,
          volumeMounts: dataMounts(image),
          ...more.container,
        },
      ],
      volumes: file === undefined ? [] : [{ name: 'file', configMap: { name } }],
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: ZONE_LABEL,
          whenUnsatisfiable: 'DoNotSchedule',
          labelSelector: { matchLabels: spread },
        },
      ],
      ...(kind === 'Job' && { restartPolicy: 'Never' }),
      ...more.spec,
    },
  }
  if (file !== undefined) template.spec.containers = withFile(template.spec.containers)
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }]
  const spec = { replicas, serviceName: more.serviceName ?? name, template, volumeClaimTemplates }
  return [
    ...object(kind, name, { apiVersion: kind === 'Job' ? 'batch/v1' : 'apps/v1', spec }),
    ...(file === undefined
      ? []
      : object('ConfigMap', name, { data: { [more.fileName ?? fileNameOf(image)]: `\n${file}` } })),
  ]
}

export function job(script: string): TestObject[] {
  return manifest('init', 'tools', 1, { kind: 'Job', container: { args: [script] } })
}

/** For each database its risks above low, or else its result. */
export function answersFor(objects: readonly TestObject[][]): string[] {
  return assess(...objects).map(({ result, risks }) => {
    const ids = risks.filter(({ severity }) => severity !== 'low').map(({ id }) => id)
    return [...new Set(ids)].join(' ') || result
  })
}
