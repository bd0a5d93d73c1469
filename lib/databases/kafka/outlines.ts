import { z } from 'zod'
import { constraintFix } from '../../discovery/topology/fixes.ts'
import {
  FIELDS,
  placingSchema,
  type PodGroup,
  type ReadOutlines,
  specOf,
} from '../../discovery/topology/outline.ts'

const CLUSTER = 'strimzi.io/cluster'

const volume = z.object({ class: z.string().optional() })
const nodesSchema = placingSchema.pick({ resources: true }).extend({
  replicas: FIELDS.count.default(0),
  storage: volume.extend({ volumes: z.array(volume).default([]) }).prefault({}),
  template: z
    .object({
      pod: placingSchema
        .pick({ affinity: true, topologySpreadConstraints: true })
        .extend({ metadata: FIELDS.metadata })
        .optional(),
    })
    .prefault({}),
})
const poolSchema = nodesSchema.extend({ roles: z.array(z.string()) })
const kafkaSchema = z.object({ kafka: nodesSchema, zookeeper: nodesSchema.optional() })

/** A Kafka of Strimzi with its node pools, or with the brokers and the ZooKeeper of older versions. */
export const strimziOutlines: ReadOutlines = (object, beside) => {
  const { name } = object.metadata
  const { kafka, zookeeper } = specOf(object, kafkaSchema)
  const pools = beside
    .filter(({ kind, metadata }) => kind === 'KafkaNodePool' && metadata.labels?.[CLUSTER] === name)
    .map((one): PodGroup => {
      const pool = specOf(one, poolSchema)
      const [hasData, votes] = [pool.roles.includes('broker'), pool.roles.includes('controller')]
      // A pool's template for pods replaces the Kafka's as a whole.
      const group = groupOf(name, 'kafka', {
        ...kafka,
        ...pool,
        template: { ...kafka.template, ...pool.template },
      })
      const labels = {
        ...group.labels,
        'strimzi.io/pool-name': one.metadata.name,
        'strimzi.io/broker-role': String(hasData),
        'strimzi.io/controller-role': String(votes),
      }
      return { ...group, labels, role: { hasData, votes } }
    })
  const groups: PodGroup[] = [
    ...(pools.length > 0
      ? pools
      : [{ ...groupOf(name, 'kafka', kafka), role: { hasData: true, votes: false } }]),
    ...(zookeeper && !pools.some(({ role }) => role?.votes)
      ? [{ ...groupOf(name, 'zookeeper', zookeeper), role: { hasData: false, votes: true } }]
      : []),
  ]
  const roles = groups.filter(({ count }) => count > 0).map(({ role }) => role)
  const isWhole = roles.some((role) => role?.votes) && roles.some((role) => role?.hasData)
  const [owners, own] =
    pools.length > 0
      ? ['each KafkaNodePool', { 'strimzi.io/pool-name': 'POOL' }]
      : ['spec.kafka and spec.zookeeper', { 'strimzi.io/component-type': 'kafka OR zookeeper' }]
  return [
    {
      groups,
      needsMajority: true,
      isSharded: true,
      sizeField: `the replicas of ${owners}`,
      spreadFix: constraintFix(`template.pod of ${owners}`, { [CLUSTER]: name, ...own }),
      doubt: isWhole
        ? undefined
        : 'The KafkaNodePools of its brokers or controllers are not in the manifests.',
    },
  ]
}

function groupOf(
  cluster: string,
  component: string,
  { replicas, resources, storage, template }: z.infer<typeof nodesSchema>,
): PodGroup {
  return {
    ...template.pod,
    count: replicas,
    resources,
    storageClass: storage.class ?? storage.volumes[0]?.class,
    labels: {
      ...template.pod?.metadata.labels,
      [CLUSTER]: cluster,
      'strimzi.io/kind': 'Kafka',
      'strimzi.io/name': `${cluster}-${component}`,
      'strimzi.io/component-type': component,
      'app.kubernetes.io/name': component,
      'app.kubernetes.io/instance': cluster,
    },
  }
}
