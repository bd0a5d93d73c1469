import { z } from 'zod'
import { constraintFix } from '../../discovery/topology/fixes.ts'
import {
  FIELDS,
  type PodGroup,
  type ReadOutlines,
  specOf,
  templateSchema,
} from '../../discovery/topology/outline.ts'
import { sizedPods, sizedPodsSchema } from '../../discovery/topology/sized-pods.ts'

const communitySchema = z.object({
  members: FIELDS.count,
  arbiters: FIELDS.count.default(0),
  memberConfig: z.array(z.object({ votes: z.number().default(1) })).default([]),
  statefulSet: z
    .object({
      spec: z
        .object({
          serviceName: z.string().optional(),
          template: templateSchema,
          volumeClaimTemplates: z.array(z.object({ spec: FIELDS.claim })).default([]),
        })
        .prefault({}),
    })
    .prefault({}),
})

export const communityOutlines: ReadOutlines = (object) => {
  const { members, arbiters, memberConfig, statefulSet } = specOf(object, communitySchema)
  const { serviceName, template, volumeClaimTemplates } = statefulSet.spec
  const labels = { app: serviceName ?? `${object.metadata.name}-svc`, ...template.metadata.labels }
  const servers: PodGroup = {
    ...template.spec,
    count: members,
    labels,
    resources: template.spec.containers.find(({ name }) => name === 'mongod')?.resources,
    storageClass: volumeClaimTemplates[0]?.spec.storageClassName,
  }
  return [
    {
      groups: [servers, { ...servers, count: arbiters, role: { hasData: false } }],
      needsMajority: memberConfig.every(({ votes }) => votes === 1),
      sizeField: 'spec.members',
      spreadFix: constraintFix('spec.statefulSet.spec.template.spec', labels),
    },
  ]
}

const extra = sizedPodsSchema.extend({ enabled: z.boolean().default(false) }).prefault({})
const replicaSetSchema = sizedPodsSchema.extend({
  name: z.string().default('cfg'),
  arbiter: extra,
  nonvoting: extra,
  hidden: extra,
  externalNodes: z.array(z.unknown()).default([]),
})
const perconaSchema = z.object({
  replsets: z.array(replicaSetSchema),
  sharding: z
    .object({ enabled: z.boolean().default(false), configsvrReplSet: replicaSetSchema.optional() })
    .prefault({}),
})

export const perconaOutlines: ReadOutlines = (object) => {
  const { replsets, sharding } = specOf(object, perconaSchema)
  const config = sharding.enabled ? sharding.configsvrReplSet : undefined
  return [...replsets, ...(config ? [config] : [])].map((set) => {
    const field = set === config ? 'spec.sharding.configsvrReplSet' : 'spec.replsets[]'
    const shared = {
      'app.kubernetes.io/name': 'percona-server-mongodb',
      'app.kubernetes.io/instance': object.metadata.name,
      'app.kubernetes.io/replset': set.name,
    }
    const kinds = [
      [{ ...set, enabled: true }, set === config ? 'cfg' : 'mongod', {}],
      [set.arbiter, 'arbiter', { hasData: false }],
      [set.nonvoting, 'nonVoting', { votes: false }],
      [set.hidden, 'hidden', { mayLead: false }],
    ] as const
    const groups = kinds.flatMap(([pods, component, role]): PodGroup[] =>
      pods.enabled
        ? [{ ...sizedPods(pods, { ...shared, 'app.kubernetes.io/component': component }), role }]
        : [],
    )
    return {
      part: set.name,
      groups,
      needsMajority: true,
      sizeField: `${field}.size`,
      spreadFix: constraintFix(field, shared),
      doubt:
        set.externalNodes.length > 0 ? `${set.name} has members outside this cluster.` : undefined,
    }
  })
}
