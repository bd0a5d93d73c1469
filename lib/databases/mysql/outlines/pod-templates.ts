/** The objects of the operators that take a part of a pod template: Oracle's, MOCO and Bitpoke's. */
import { z } from 'zod'
import { ZONE_LABEL } from '../../../cluster/kube/volume-affinity.ts'
import { constraintFix, proxyConstraintFix } from '../../../discovery/topology/fixes.ts'
import {
  FIELDS,
  placingSchema,
  type PodGroup,
  type ReadOutlines,
  specOf,
  templatePods,
  templateSchema,
  volumeSpecSchema,
} from '../../../discovery/topology/outline.ts'

const oraclePodsSchema = z.object({
  instances: FIELDS.count.default(1),
  podLabels: FIELDS.labels,
  podSpec: templateSchema.unwrap().shape.spec,
})
const innodbSchema = oraclePodsSchema.extend({
  datadirVolumeClaimTemplate: FIELDS.claim,
  router: oraclePodsSchema.prefault({}),
})

/** Read replicas neither vote nor lead, and are left out (mysqloperator/controller/innodbcluster). */
export const innodbOutlines: ReadOutlines = (object) => {
  const { name } = object.metadata
  const spec = specOf(object, innodbSchema)
  const groupOf = (
    { instances, podLabels, podSpec }: z.infer<typeof oraclePodsSchema>,
    container: string,
    labels: Record<string, string>,
  ): PodGroup => ({
    count: instances,
    ...templatePods({ metadata: { labels: podLabels }, spec: podSpec }, container, {
      tier: 'mysql',
      'app.kubernetes.io/managed-by': 'mysql-operator',
      'app.kubernetes.io/created-by': 'mysql-operator',
      'mysql.oracle.com/cluster': name,
      ...labels,
    }),
  })
  const server = { 'app.kubernetes.io/instance': `mysql-innodbcluster-${name}-mysql-server` }
  const servers = groupOf(spec, 'mysql', {
    ...server,
    component: 'mysqld',
    'mysql.oracle.com/instance-type': 'group-member',
    'app.kubernetes.io/name': 'mysql-innodbcluster-mysql-server',
    'app.kubernetes.io/component': 'database',
  })
  const router = { 'app.kubernetes.io/instance': `mysql-innodbcluster-${name}-router` }
  const routers = groupOf(spec.router, 'router', {
    ...router,
    component: 'mysqlrouter',
    'app.kubernetes.io/name': 'mysql-router',
    'app.kubernetes.io/component': 'router',
  })
  return [
    {
      groups: [{ ...servers, storageClass: spec.datadirVolumeClaimTemplate.storageClassName }],
      proxies: [
        {
          name: `${name}-router`,
          groups: [routers],
          sizeField: 'spec.router.instances',
          spreadFix: proxyConstraintFix('spec.router.podSpec', router),
        },
      ],
      needsMajority: true,
      sizeField: 'spec.instances',
      spreadFix: constraintFix('spec.podSpec', server),
    },
  ]
}

const mocoSchema = z.object({
  replicas: FIELDS.count.default(1),
  podTemplate: templateSchema,
  volumeClaimTemplates: z
    .array(z.object({ metadata: z.object({ name: z.string() }), spec: FIELDS.claim }))
    .default([]),
})

/** Both a commit and a failover need more than half of the servers (clustering/status.go). */
export const mocoOutlines: ReadOutlines = (object) => {
  const { replicas, podTemplate, volumeClaimTemplates } = specOf(object, mocoSchema)
  const own = {
    'app.kubernetes.io/name': 'mysql',
    'app.kubernetes.io/instance': object.metadata.name,
    'app.kubernetes.io/created-by': 'moco',
  }
  const claim = volumeClaimTemplates.find(({ metadata }) => metadata.name === 'mysql-data')
  const pods = templatePods(podTemplate, 'mysqld', own)
  return [
    {
      groups: [{ ...pods, count: replicas, storageClass: claim?.spec.storageClassName }],
      needsMajority: true,
      sizeField: 'spec.replicas',
      spreadFix: constraintFix('spec.podTemplate.spec', own),
    },
  ]
}

const bitpokeSchema = z.object({
  replicas: FIELDS.count.default(1),
  // It passes no spread constraints on to its pods.
  podSpec: placingSchema
    .omit({ topologySpreadConstraints: true })
    .extend({ labels: FIELDS.labels })
    .prefault({}),
  volumeSpec: volumeSpecSchema,
})

export const bitpokeOutlines: ReadOutlines = (object) => {
  const { name } = object.metadata
  const { replicas, podSpec, volumeSpec } = specOf(object, bitpokeSchema)
  const own = { 'mysql.presslabs.org/cluster': name }
  const labels = {
    'app.kubernetes.io/name': 'mysql',
    'app.kubernetes.io/instance': name,
    'app.kubernetes.io/component': 'database',
    'app.kubernetes.io/managed-by': 'mysql.presslabs.org',
    ...podSpec.labels,
    ...own,
  }
  return [
    {
      groups: [{ ...podSpec, ...volumeSpec, count: replicas, labels }],
      sizeField: 'spec.replicas',
      spreadFix: `Remove any affinity or node selector that keeps the servers out of a zone, and have this in spec.podSpec. It allows one server in each zone.
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      - topologyKey: ${ZONE_LABEL}
        labelSelector: { matchLabels: ${JSON.stringify(own)} }`,
    },
  ]
}
