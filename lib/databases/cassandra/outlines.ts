/** The objects of cass-operator (pkg/reconciliation), of K8ssandra, which makes those, of CassKop and of ScyllaDB. */
import type { V1Affinity } from '@kubernetes/client-node'
import { z } from 'zod'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import {
  FIELDS,
  keptApart,
  type Outline,
  placingSchema,
  type PodGroup,
  type ProxyOutline,
  type ReadOutlines,
  specOf,
  templateSchema,
} from '../../discovery/topology/outline.ts'

const PREFIX = 'cassandra.datastax.com'
const SEVERAL = 'It has several datacenters, so its keyspaces and clients decide.'
const NO_NEW_RACK =
  "A node with data can't change its rack: add a new datacenter, and rebuild into it."

const rackSchema = placingSchema.pick({ affinity: true }).extend({
  name: z.string(),
  zone: z.string().optional(),
  nodeAffinityLabels: FIELDS.labels,
})
type Rack = z.infer<typeof rackSchema>

const sharedSchema = placingSchema.pick({ resources: true }).extend({
  racks: z.array(rackSchema).default([]),
  storageConfig: z.object({ cassandraDataVolumeClaimSpec: FIELDS.claim }).optional(),
})
const clusterName = z.string().default('')
const datacenterSchema = sharedSchema.extend({
  clusterName,
  size: FIELDS.count,
  nodeSelector: FIELDS.labels,
  nodeAffinityLabels: FIELDS.labels,
  additionalLabels: FIELDS.labels,
  allowMultipleNodesPerWorker: z.boolean().default(false),
  podTemplateSpec: templateSchema,
})
type Datacenter = z.infer<typeof datacenterSchema>

export const cassOperatorOutlines: ReadOutlines = (object, beside) => {
  const datacenter = specOf(object, datacenterSchema)
  const hasOthers = beside.some(
    (one) =>
      one.kind === object.kind &&
      specOf(one, z.object({ clusterName })).clusterName === datacenter.clusterName,
  )
  return [
    {
      ...outlineOf(object.metadata.name, datacenter, 'spec'),
      doubt: hasOthers ? SEVERAL : undefined,
    },
  ]
}

const optionsSchema = sharedSchema.extend({ softPodAntiAffinity: z.boolean().optional() })
const stargatePodsSchema = placingSchema.pick({
  affinity: true,
  nodeSelector: true,
  resources: true,
})
const stargateSchema = stargatePodsSchema.extend({
  size: FIELDS.count.optional(),
  racks: z.array(stargatePodsSchema.extend({ name: z.string() })).optional(),
})
const k8ssandraSchema = z.object({
  stargate: stargateSchema.optional(),
  externalDatacenters: z.array(z.string()).default([]),
  cassandra: optionsSchema.extend({
    clusterName,
    datacenters: z.array(
      optionsSchema.extend({
        metadata: z.object({ name: z.string() }),
        size: FIELDS.count,
        stargate: stargateSchema.optional(),
      }),
    ),
  }),
})

export const k8ssandraOutlines: ReadOutlines = (object) => {
  const { cassandra, externalDatacenters, stargate } = specOf(object, k8ssandraSchema)
  const doubt = cassandra.datacenters.length + externalDatacenters.length > 1 ? SEVERAL : undefined
  return cassandra.datacenters.map((own) => {
    // It merges the racks of both levels by their names.
    const racks = Array.from(
      Map.groupBy([...cassandra.racks, ...own.racks], ({ name }) => name).values(),
      ([first, second]) => ({
        ...first,
        ...second,
        nodeAffinityLabels: { ...first?.nodeAffinityLabels, ...second?.nodeAffinityLabels },
      }),
    )
    const datacenter = datacenterSchema.parse({
      ...cassandra,
      ...own,
      racks,
      clusterName: cassandra.clusterName || object.metadata.name,
      allowMultipleNodesPerWorker: own.softPodAntiAffinity ?? cassandra.softPodAntiAffinity,
    })
    const outline = outlineOf(own.metadata.name, datacenter, 'spec.cassandra.datacenters[]')
    const name = `${object.metadata.name}-${own.metadata.name}-stargate`
    const hasStargate = (own.stargate ?? stargate) !== undefined
    const proxies = hasStargate ? [stargateOf(name, { ...stargate, ...own.stargate }, outline)] : []
    return { ...outline, proxies, doubt }
  })
}

/** Its pods are divided among the racks, and take their nodes (pkg/stargate/deployments.go). */
function stargateOf(
  name: string,
  { size = 1, racks = [], ...pods }: z.infer<typeof stargateSchema>,
  { groups }: Outline,
): ProxyOutline {
  return {
    name,
    groups: groups.map(({ rack, affinity }, index) => ({
      affinity: { nodeAffinity: affinity?.nodeAffinity ?? {} },
      ...pods,
      ...racks.find((one) => one.name === rack),
      count: shareOfRack(size, index, groups.length),
      labels: { 'k8ssandra.io/stargate': name },
    })),
    sizeField: 'stargate.size',
    spreadFix:
      'Its pods follow the racks: tie each rack to its own zone, and give Stargate no affinity of its own.',
  }
}

/** The first racks get the remainder. */
function shareOfRack(size: number, index: number, racks: number): number {
  return Math.max(0, Math.ceil((size - index) / racks))
}

const casskopPodsSchema = placingSchema.pick({ resources: true }).extend({
  nodesPerRacks: FIELDS.count.optional(),
  dataStorageClass: z.string().optional(),
})
const casskopDatacenterSchema = casskopPodsSchema.extend({
  labels: FIELDS.labels,
  dataCapacity: z.string().optional(),
  rack: z.array(z.object({ name: z.string(), labels: FIELDS.labels })).default([]),
})
const casskopSchema = casskopPodsSchema.extend({
  hardAntiAffinity: z.boolean().default(false),
  topology: z.object({ dc: z.array(casskopDatacenterSchema).default([]) }).prefault({}),
})

/** The labels of a datacenter and its rack select the nodes (controllers/cassandracluster/generator.go). */
export const casskopOutlines: ReadOutlines = (object) => {
  const spec = specOf(object, casskopSchema)
  const own = { app: 'cassandracluster', cassandracluster: object.metadata.name }
  const { dc } = spec.topology
  const datacenters = (dc.length > 0 ? dc : [casskopDatacenterSchema.parse({})]).filter(
    ({ nodesPerRacks }) => nodesPerRacks !== 0,
  )
  return datacenters.map((datacenter) => ({
    groups: (datacenter.rack.length > 0 ? datacenter.rack : [{ name: 'rack1', labels: {} }]).map(
      ({ name, labels }): PodGroup => ({
        rack: name,
        count: datacenter.nodesPerRacks ?? (spec.nodesPerRacks || 1),
        labels: own,
        nodeSelector: { ...datacenter.labels, ...labels },
        affinity: spec.hardAntiAffinity ? keptApart(own) : {},
        resources: datacenter.resources ?? spec.resources,
        // A datacenter's class counts only together with its capacity.
        storageClass: (datacenter.dataCapacity ? datacenter : spec).dataStorageClass,
      }),
    ),
    isSharded: true,
    sizeField: 'all racks together',
    spreadFix: `List 3 racks in spec.topology.dc[].rack, and tie each to its own zone. ${NO_NEW_RACK}\n- name: a\n  labels: { ${ZONE_LABEL}: ZONE }`,
    doubt: datacenters.length > 1 ? SEVERAL : undefined,
  }))
}

const scyllaRackSchema = placingSchema.pick({ resources: true }).extend({
  name: z.string(),
  members: FIELDS.count.default(0),
  storage: FIELDS.claim,
  // It has the fields of an affinity, and tolerations.
  placement: placingSchema.shape.affinity,
})
const scyllaSchema = z.object({
  externalSeeds: z.array(z.string()).default([]),
  podMetadata: FIELDS.metadata,
  datacenter: z.object({ name: z.string().default(''), racks: z.array(scyllaRackSchema) }),
})

export const scyllaOutlines: ReadOutlines = (object) => {
  const { datacenter, externalSeeds, podMetadata } = specOf(object, scyllaSchema)
  const groups = datacenter.racks.map(
    ({ name, members, storage, placement, resources }): PodGroup => ({
      rack: name,
      count: members,
      labels: {
        ...podMetadata.labels,
        app: 'scylla',
        'app.kubernetes.io/name': 'scylla',
        'app.kubernetes.io/managed-by': 'scylla-operator',
        'scylla/cluster': object.metadata.name,
        'scylla/datacenter': datacenter.name,
        'scylla/rack': name,
      },
      affinity: placement,
      resources,
      storageClass: storage.storageClassName,
    }),
  )
  return [
    {
      groups,
      isSharded: true,
      sizeField: 'all racks together',
      spreadFix: `List 3 racks in spec.datacenter.racks. In the placement.nodeAffinity of each, require its own value of ${ZONE_LABEL}. ${NO_NEW_RACK}`,
      doubt: externalSeeds.length > 0 ? SEVERAL : undefined,
    },
  ]
}

function outlineOf(name: string, datacenter: Datacenter, field: string): Outline {
  const {
    size,
    nodeSelector,
    podTemplateSpec: { metadata, spec },
  } = datacenter
  const racks =
    datacenter.racks.length > 0 ? datacenter.racks : [rackSchema.parse({ name: 'default' })]
  const cluster = datacenter.clusterName.replaceAll(' ', '')
  const groups = racks.map((rack, index): PodGroup => ({
    rack: rack.name,
    count: shareOfRack(size, index, racks.length),
    labels: {
      ...metadata.labels,
      ...datacenter.additionalLabels,
      'app.kubernetes.io/name': 'cassandra',
      'app.kubernetes.io/instance': `cassandra-${cluster}`,
      'app.kubernetes.io/managed-by': 'cass-operator',
      [`${PREFIX}/cluster`]: cluster,
      [`${PREFIX}/datacenter`]: name,
      [`${PREFIX}/rack`]: rack.name,
    },
    nodeSelector: Object.keys(nodeSelector).length > 0 ? nodeSelector : spec.nodeSelector,
    affinity: affinityOf(rack, datacenter),
    topologySpreadConstraints: spec.topologySpreadConstraints,
    resources:
      spec.containers.find((one) => one.name === 'cassandra')?.resources ?? datacenter.resources,
    storageClass: datacenter.storageConfig?.cassandraDataVolumeClaimSpec.storageClassName,
  }))
  return {
    groups,
    isSharded: true,
    sizeField: `${field}.size`,
    spreadFix: `List 3 racks in ${field}.racks, and tie each to its own zone. Any other required node affinity undoes that tie, so use a node selector for pools. ${NO_NEW_RACK}\n- name: a\n  nodeAffinityLabels: { ${ZONE_LABEL}: ZONE }`,
  }
}

function affinityOf(rack: Rack, datacenter: Datacenter): V1Affinity {
  const given = [datacenter.podTemplateSpec.spec.affinity, rack.affinity]
  const matchExpressions = Object.entries({
    ...datacenter.nodeAffinityLabels,
    ...rack.nodeAffinityLabels,
    ...(rack.zone && { 'failure-domain.beta.kubernetes.io/zone': rack.zone }),
  }).map(([key, value]) => ({ key, operator: 'In', values: [value] }))
  // The operator puts them into one list, so a node needs to meet only one of them.
  const nodeSelectorTerms = [
    ...(matchExpressions.length > 0 ? [{ matchExpressions }] : []),
    ...given.flatMap(
      (one) =>
        one?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [],
    ),
  ]
  const ownHost = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchExpressions: [{ key: `${PREFIX}/rack`, operator: 'Exists' }] },
  }
  const apart = [
    ...(datacenter.allowMultipleNodesPerWorker ? [] : [ownHost]),
    ...given.flatMap(
      (one) => one?.podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [],
    ),
  ]
  return {
    podAffinity: given[0]?.podAffinity ?? {},
    nodeAffinity:
      nodeSelectorTerms.length > 0
        ? { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }
        : {},
    podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart },
  }
}
