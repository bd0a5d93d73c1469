import type { V1Container, V1PodSpec, V1VolumeMount } from '@kubernetes/client-node'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { ZONE_LABEL } from '../../../cluster/kube/volume-affinity.ts'
import { assessCluster, type Assessment } from '../assess.ts'
import { viewOfObjects } from '../../topology/view-of-objects.ts'

/** The objects of made-up clusters. A node's first letter is its zone. */

export type TestObject = ManifestObject['object'] & Record<string, unknown>

export function nodes(names = 'a1 a2 b1 b2 c1 c2'): TestObject[] {
  return names.split(' ').map((name) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { [ZONE_LABEL]: name.slice(0, 1), 'kubernetes.io/hostname': name } },
    status: { allocatable: { cpu: '4', memory: '16Gi', pods: '110' } },
  }))
}

export interface Workload {
  readonly kind?: string
  readonly namespace?: string
  readonly labels?: Record<string, string>
  readonly annotations?: Record<string, string>
  /** More labels for the first pod. */
  readonly first?: Record<string, string>
  readonly env?: Record<string, string>
  readonly container?: Partial<V1Container>
  readonly spec?: Partial<V1PodSpec>
  readonly serviceName?: string
  /** The zones of each volume; false for no volume. Default: the zone of its pod. */
  readonly disk?: readonly string[] | false
}

const DATA_PATHS: readonly (readonly [image: RegExp, path: string])[] = [
  [/bitnami/, '/bitnami'],
  [/cassandra|cass-|scylla|mysql|mariadb|percona-xtradb|rabbitmq|etcd|kafka|cp-/, '/var/lib'],
  [/mongo/, '/data/db'],
  [/postg|patroni|spilo|timescale/, '/var/lib/postgresql/data'],
  [/search/, '/usr/share'],
  [/zookeeper/, '/datalog'],
  [/apache\/kafka/, '/tmp'],
]

/** Mounts the volume `data` where an image keeps its data. */
export function dataMounts(image: string): V1VolumeMount[] {
  const paths = DATA_PATHS.flatMap(([name, path]) => (name.test(image) ? path : []))
  return ['/data', ...paths].map((mountPath) => ({ name: 'data', mountPath }))
}

/** Bitnami's chart always tells its Galera where the others are. The tests call it `db`. */
export function peersOf(image: string): Record<string, string> {
  return image === 'mariadb-galera' ? { MARIADB_GALERA_CLUSTER_ADDRESS: 'gcomm://db' } : {}
}

/** A workload with its pods and volumes. @param on the pods' nodes; `a1?` is a pod that isn't ready */
export function workload(
  name: string,
  image: string,
  on: string,
  options: Workload = {},
): TestObject[] {
  const {
    kind = 'StatefulSet',
    namespace = 'shop',
    serviceName = name,
    annotations = {},
    disk,
  } = options
  const labels = { app: name, ...options.labels }
  const env = Object.entries({ ...peersOf(image), ...options.env }).map(([name, value]) => ({
    name,
    value,
  }))
  const volumeMounts = disk === false ? [] : dataMounts(image)
  const spec = {
    containers: [{ name: image, image, env, volumeMounts, ...options.container }],
    ...options.spec,
  }
  const owner =
    kind === 'Deployment' ? { kind: 'ReplicaSet', name: `${name}-5d8f` } : { kind, name }
  const apiVersion = ['Deployment', 'StatefulSet'].includes(kind) ? 'apps/v1' : 'example.com/v1'
  const places = on.split(' ')
  const objects = places.flatMap((place, index): TestObject[] => {
    const id = { namespace, name: `${name}-${index}` }
    const own =
      kind === 'Deployment'
        ? { 'pod-template-hash': '5d8f' }
        : { 'statefulset.kubernetes.io/pod-name': id.name }
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: {
        ...id,
        labels: { ...labels, ...own, ...(index === 0 ? options.first : {}) },
        ownerReferences: [{ apiVersion, ...owner, uid: name, controller: true }],
      },
      spec: {
        ...spec,
        restartPolicy: 'Always',
        nodeName: place.replace('?', ''),
        volumes:
          disk === false ? [] : [{ name: 'data', persistentVolumeClaim: { claimName: id.name } }],
      },
      status: { conditions: [{ type: 'Ready', status: place.endsWith('?') ? 'False' : 'True' }] },
    }
    if (disk === false) return [pod]
    const nodeSelectorTerms = (disk ?? [place.slice(0, 1)]).map((zone) => ({
      matchExpressions: [{ key: ZONE_LABEL, operator: 'In', values: [zone] }],
    }))
    const storage =
      disk?.length === 0
        ? { csi: { driver: 'efs.csi.aws.com' } }
        : { csi: { driver: 'ebs.csi.aws.com' }, nodeAffinity: { required: { nodeSelectorTerms } } }
    return [
      pod,
      {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name: id.name },
        spec: { claimRef: id, ...storage },
        status: { phase: 'Bound' },
      },
    ]
  })
  if (kind !== 'StatefulSet') return objects
  return [
    {
      apiVersion,
      kind,
      metadata: { namespace, name, annotations },
      spec: { serviceName, replicas: places.length, template: { metadata: { labels }, spec } },
    },
    ...objects,
  ]
}

/** The pods of a Deployment without claims. */
export function stateless(
  name: string,
  image: string,
  on: string,
  options: Workload = {},
): TestObject[] {
  return workload(name, image, on, { kind: 'Deployment', disk: false, ...options })
}

export function assess(...objects: readonly (readonly TestObject[])[]): Assessment[] {
  return assessCluster(
    viewOfObjects(objects.flat().map((object) => ({ object, origin: 'db.yaml:1' }))).view,
  )
}
