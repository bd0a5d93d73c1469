import { z } from 'zod'
import { constraintFix } from '../../discovery/topology/fixes.ts'
import {
  FIELDS,
  placingSchema,
  type PodGroup,
  type ReadOutlines,
  specOf,
} from '../../discovery/topology/outline.ts'

const zalandoSchema = placingSchema
  .pick({ resources: true, topologySpreadConstraints: true })
  .extend({
    numberOfInstances: FIELDS.count,
    nodeAffinity: FIELDS.nodeAffinity.default({}),
    volume: z.object({ storageClass: z.string().optional() }).prefault({}),
  })

export const zalandoOutlines: ReadOutlines = (object) => {
  const {
    numberOfInstances: count,
    nodeAffinity,
    volume,
    ...placing
  } = specOf(object, zalandoSchema)
  const labels = { application: 'spilo', 'cluster-name': object.metadata.name }
  return [
    {
      groups: [{ ...placing, ...volume, count, labels, affinity: { nodeAffinity } }],
      sizeField: 'spec.numberOfInstances',
      mayBeSpread: true,
      spreadFix:
        "Let spec.nodeAffinity and the StorageClass allow 3 zones, and have this in the operator's settings:\nenable_pod_antiaffinity: true\npod_antiaffinity_topology_key: topology.kubernetes.io/zone",
    },
  ]
}

const CRUNCHY = 'postgres-operator.crunchydata.com'
const crunchySchema = z.object({
  metadata: FIELDS.metadata,
  instances: z.array(
    placingSchema.omit({ nodeSelector: true }).extend({
      name: z.string().default(''),
      metadata: FIELDS.metadata,
      replicas: FIELDS.count.default(1),
      dataVolumeClaimSpec: FIELDS.claim,
    }),
  ),
})

export const crunchyOutlines: ReadOutlines = (object) => {
  const { metadata, instances } = specOf(object, crunchySchema)
  const shared = { [`${CRUNCHY}/cluster`]: object.metadata.name, [`${CRUNCHY}/data`]: 'postgres' }
  const groups = instances.map((set, index): PodGroup => ({
    ...set,
    count: set.replicas,
    storageClass: set.dataVolumeClaimSpec.storageClassName,
    labels: {
      ...metadata.labels,
      ...set.metadata.labels,
      ...shared,
      [`${CRUNCHY}/instance-set`]: set.name || String(index).padStart(2, '0'),
    },
  }))
  return [
    {
      groups,
      sizeField: 'spec.instances[].replicas',
      spreadFix: constraintFix('each of spec.instances', shared),
    },
  ]
}
