import { z } from 'zod'
import { constraintFix } from '../../discovery/topology/fixes.ts'
import {
  FIELDS,
  keptApart,
  placingSchema,
  type ReadOutlines,
  specOf,
} from '../../discovery/topology/outline.ts'
import { sizedPods, sizedPodsSchema } from '../../discovery/topology/sized-pods.ts'

const mariadbSchema = placingSchema.extend({
  replicas: FIELDS.count.default(1),
  galera: z.object({ enabled: z.boolean().default(false) }).prefault({}),
  inheritMetadata: FIELDS.metadata,
  podMetadata: FIELDS.metadata,
  storage: FIELDS.claim.unwrap().extend({ volumeClaimTemplate: FIELDS.claim }).prefault({}),
})

export const mariadbOutlines: ReadOutlines = (object) => {
  const spec = specOf(object, mariadbSchema)
  const { affinity = {}, storage } = spec
  const instance = { 'app.kubernetes.io/instance': object.metadata.name }
  const own = { 'app.kubernetes.io/name': 'mariadb', ...instance }
  const group = {
    ...spec,
    count: spec.replicas,
    labels: { ...spec.inheritMetadata.labels, ...spec.podMetadata.labels, ...own },
    affinity: Object.assign(
      Reflect.get(affinity, 'antiAffinityEnabled') === true ? keptApart(instance) : {},
      affinity,
    ),
    storageClass: storage.storageClassName ?? storage.volumeClaimTemplate.storageClassName,
  }
  return [
    {
      groups: [group],
      needsMajority: spec.galera.enabled,
      sizeField: 'spec.replicas, with Galera or replication',
      spreadFix: constraintFix('spec', own),
    },
  ]
}

export const xtradbOutlines: ReadOutlines = (object) => {
  const { pxc } = specOf(object, z.object({ pxc: sizedPodsSchema }))
  const own = {
    'app.kubernetes.io/name': 'percona-xtradb-cluster',
    'app.kubernetes.io/instance': object.metadata.name,
    'app.kubernetes.io/component': 'pxc',
  }
  return [
    {
      groups: [sizedPods(pxc, own)],
      needsMajority: true,
      sizeField: 'spec.pxc.size',
      spreadFix: constraintFix('spec.pxc', own),
    },
  ]
}
