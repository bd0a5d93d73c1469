/** The objects of a large cluster, with about the sizes that they have on EKS. */
import { randomUUID } from 'node:crypto'

export interface Stored {
  /** Its key in etcd, below `/registry/`. */
  readonly key: string
  readonly object: object
}

export interface Size {
  readonly nodes: number
  /** The first nodes have the label `pool=test`. */
  readonly nodesInScope: number
}

const ZONE = 'topology.kubernetes.io/zone'
const LONG_AGO = '2025-01-01T00:00:00Z'
const READY = [{ type: 'Ready', status: 'True', lastTransitionTime: LONG_AGO }]
/** The API server gives these to each pod that is created through it. */
const TOLERATIONS = ['not-ready', 'unreachable'].map((state) => ({
  key: `node.kubernetes.io/${state}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 300,
}))
const NAMESPACES = 50

const range = (length: number): number[] => Array.from({ length }, (_, index) => index)
const zoneOf = (node: number): string => `zone-${'abc'[node % 3]}`
export const nodeName = (node: number): string => `ip-10-0-0-${node}.ec2.internal`

/** For every three nodes, there is a database of 3 pods, and four applications with 97 pods in all. */
export function largeCluster({ nodes, nodesInScope }: Size): Stored[] {
  const teams = range(nodes / 3).flatMap((team) => {
    const namespace = `team-${team % NAMESPACES}`
    const spread = (app: number, pods: number): number[] =>
      range(pods).map((pod) => (team * 3 + (app * 25 + pod) * 7) % nodes)
    return [
      ...database(namespace, `db${team}`, [team * 3, team * 3 + 1, team * 3 + 2]),
      ...[25, 24, 24, 24].flatMap((pods, app) =>
        application(namespace, `web${team}x${app}`, spread(app, pods)),
      ),
    ]
  })
  return [
    ...range(NAMESPACES).map((at) =>
      stored('namespaces', 'v1', 'Namespace', { name: `team-${at}` }, {}),
    ),
    ...range(nodes).map((at) => node(at, at < nodesInScope ? 'test' : 'other')),
    ...range(nodes).map((at) =>
      stored(
        'leases',
        'coordination.k8s.io/v1',
        'Lease',
        { namespace: 'kube-node-lease', name: nodeName(at) },
        { spec: { holderIdentity: nodeName(at) } },
      ),
    ),
    ...teams,
  ]
}

function stored(
  folder: string,
  apiVersion: string,
  kind: string,
  given: { readonly name: string; readonly namespace?: string } & Record<string, unknown>,
  rest: object,
): Stored {
  const managedFields = [
    { manager: 'bench', operation: 'Update', fieldsType: 'FieldsV1', fieldsV1: fieldsOf(rest) },
  ]
  const metadata = { uid: randomUUID(), creationTimestamp: LONG_AGO, managedFields, ...given }
  const key = [folder, given.namespace ?? [], given.name].flat().join('/')
  return { key, object: { apiVersion, kind, metadata, ...rest } }
}

function fieldsOf(value: unknown): object {
  if (typeof value !== 'object' || value === null) return {}
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [`f:${key}`, fieldsOf(one)]))
}

function node(at: number, pool: string): Stored {
  const name = nodeName(at)
  const labels = { [ZONE]: zoneOf(at), 'kubernetes.io/hostname': name, pool }
  const room = { cpu: '16', memory: '64Gi', pods: '110' }
  const images = range(25).map((image) => ({
    names: [`registry.example/team/image-${image}@sha256:${'0'.repeat(64)}`],
    sizeBytes: 100_000_000,
  }))
  const nodeInfo = { architecture: 'amd64', operatingSystem: 'linux' }
  const status = { allocatable: room, capacity: room, conditions: READY, images, nodeInfo }
  return stored('minions', 'v1', 'Node', { name, labels }, { status })
}

function containersOf(image: string, more: object = {}): object[] {
  const env = range(56).map((at) => ({
    name: `SETTING_${at}`,
    value: `a usual value of setting ${at}`,
  }))
  const resources = { requests: { cpu: '100m', memory: '256Mi' } }
  return [{ name: 'main', image, env, resources, ...more }]
}

function pod(metadata: Parameters<typeof stored>[3], spec: object, on: number): Stored {
  const state = { running: { startedAt: LONG_AGO } }
  const containerStatuses = [{ name: 'main', ready: true, restartCount: 0, state }]
  return stored('pods', 'v1', 'Pod', metadata, {
    spec: { ...spec, nodeName: nodeName(on), tolerations: TOLERATIONS },
    status: { phase: 'Running', conditions: READY, containerStatuses },
  })
}

function ownedBy(kind: string, name: string): object[] {
  return [{ apiVersion: 'apps/v1', kind, name, uid: name, controller: true }]
}

function workloadSpec(app: string, replicas: number, spec: object): object {
  const labels = { app }
  return { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } }
}

function application(namespace: string, name: string, on: readonly number[]): Stored[] {
  const spec = { containers: containersOf('registry.example/web:1') }
  const labels = { app: name, 'pod-template-hash': '5d8f' }
  const ownerReferences = ownedBy('ReplicaSet', `${name}-5d8f`)
  const wanted = { spec: workloadSpec(name, on.length, spec) }
  return [
    stored('deployments', 'apps/v1', 'Deployment', { namespace, name }, wanted),
    ...on.map((one, at) =>
      pod({ namespace, name: `${name}-5d8f-${at}`, labels, ownerReferences }, spec, one),
    ),
  ]
}

function database(namespace: string, name: string, on: readonly number[]): Stored[] {
  const volumeMounts = [{ name: 'data', mountPath: '/var/lib/cassandra' }]
  const containers = containersOf('cassandra:5', { volumeMounts })
  const labels = { app: name, 'app.kubernetes.io/instance': name }
  const ownerReferences = ownedBy('StatefulSet', name)
  const wanted = { spec: workloadSpec(name, on.length, { containers }) }
  const members = on.flatMap((one, at) => {
    const claimName = `data-${name}-${at}`
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName } }]
    const matchExpressions = [{ key: ZONE, operator: 'In', values: [zoneOf(one)] }]
    const spec = {
      claimRef: { namespace, name: claimName },
      csi: { driver: 'ebs.csi.aws.com', volumeHandle: claimName },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    }
    const volume = { spec, status: { phase: 'Bound' } }
    return [
      pod(
        { namespace, name: `${name}-${at}`, labels, ownerReferences },
        { containers, volumes },
        one,
      ),
      stored('persistentvolumes', 'v1', 'PersistentVolume', { name: claimName }, volume),
    ]
  })
  return [stored('statefulsets', 'apps/v1', 'StatefulSet', { namespace, name }, wanted), ...members]
}
