import { z } from 'zod'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { parse } from '../../../cluster/manifests/parse-object.ts'
import { POD_FIELDS } from '../../../discovery/topology/object-schemas.ts'
import type { CustomResource } from '../../../discovery/topology/system.ts'
import { clusterSpecSchema, CNPG_API } from './cluster-spec.ts'

const PORT = 5432
/** The label with which CloudNativePG marks everything of a cluster. */
const CLUSTER_LABEL = 'cnpg.io/cluster'

const storage = z.looseObject({
  size: z.string().optional(),
  storageClass: z.string().optional(),
  pvcTemplate: z.looseObject({}).optional(),
})
/** The application's database, and a Secret with its owner that the user makes. */
const application = z
  .looseObject({
    database: z.string().optional(),
    secret: z.looseObject({ name: z.string() }).optional(),
  })
  .optional()
const { count, texts, nodeAffinity, podAffinity, topology, placing } = POD_FIELDS
const labelled = z.looseObject({ labels: texts.optional() })

const clusterSchema = z.looseObject({
  spec: clusterSpecSchema.extend({
    instances: count.default(1),
    imageName: z.string().default('ghcr.io/cloudnative-pg/postgresql'),
    inheritedMetadata: labelled.optional(),
    resources: z.unknown().optional(),
    affinity: z
      .looseObject({
        enablePodAntiAffinity: z.boolean().optional(),
        podAntiAffinityType: z.string().optional(),
        topologyKey: z.string().default('kubernetes.io/hostname'),
        nodeSelector: texts.optional(),
        nodeAffinity: nodeAffinity.optional(),
        tolerations: z.unknown().optional(),
        additionalPodAffinity: podAffinity.optional(),
        additionalPodAntiAffinity: z
          .looseObject({ requiredDuringSchedulingIgnoredDuringExecution: topology.optional() })
          .optional(),
      })
      .prefault({}),
    topologySpreadConstraints: topology.optional(),
    storage: storage.optional(),
    walStorage: storage.optional(),
    bootstrap: z
      .looseObject({ initdb: application, recovery: application, pg_basebackup: application })
      .optional(),
  }),
})

const poolerSchema = z.looseObject({
  spec: z.looseObject({
    cluster: z.looseObject({ name: z.string() }),
    instances: count.default(1),
    template: z
      .looseObject({ metadata: labelled, spec: z.looseObject(placing).partial() })
      .partial()
      .optional(),
  }),
})

export const CLUSTER: CustomResource = {
  apiVersion: CNPG_API,
  kind: 'Cluster',
  schema: clusterSchema,
  makesServers: true,
  podNameLabel: 'cnpg.io/instanceName',
  expand: expandCluster,
}

export const POOLER: CustomResource = {
  apiVersion: CNPG_API,
  kind: 'Pooler',
  schema: poolerSchema,
  defaultImages: (named) =>
    named.some((name) => /pgbouncer(:|$)/.test(name)) ? [] : ['ghcr.io/cloudnative-pg/pgbouncer'],
  expand: expandPooler,
}

/** Its pods are called `NAME-1`, `NAME-2` and so on, and so are their claims. */
function expandCluster({ object, origin }: ManifestObject): ManifestObject[] {
  const { name } = object.metadata
  const { spec } = parse(clusterSchema, { object, origin })
  const { namespace } = object.metadata
  const metadata = (named: string) => ({
    name: named,
    ...(namespace === undefined ? {} : { namespace }),
  })
  const labels = { [CLUSTER_LABEL]: name, 'cnpg.io/podRole': 'instance' }
  const claims = [
    { template: '*', ...spec.storage },
    ...(spec.walStorage ? [{ template: '*-wal', ...spec.walStorage }] : []),
  ]
  const { nodeSelector, tolerations } = spec.affinity
  const { initdb, recovery, pg_basebackup: copy } = spec.bootstrap ?? {}
  // The operator makes this Secret only if the user names no other.
  const { database = 'app', secret = { name: `${name}-app` } } = recovery ?? copy ?? initdb ?? {}
  const ofSecret = (key: string) => ({ valueFrom: { secretKeyRef: { name: secret.name, key } } })
  const set = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: metadata(name),
    spec: {
      serviceName: `${name}-rw`,
      replicas: spec.instances,
      ordinals: { start: 1 },
      selector: { matchLabels: labels },
      template: {
        metadata: { labels: { ...spec.inheritedMetadata?.labels, ...labels } },
        spec: {
          nodeSelector,
          affinity: affinityOf(spec.affinity, labels),
          tolerations,
          topologySpreadConstraints: spec.topologySpreadConstraints,
          containers: [
            {
              name: 'postgres',
              image: spec.imageName,
              ports: [{ name: 'postgresql', containerPort: PORT }],
              resources: spec.resources,
              // The login of the application, by the names of PostgreSQL's own variables.
              env: [
                { name: 'PGUSER', ...ofSecret('username') },
                { name: 'PGPASSWORD', ...ofSecret('password') },
                { name: 'PGDATABASE', value: database },
              ],
            },
          ],
        },
      },
      volumeClaimTemplates: claims.map(({ template, size = '1Gi', storageClass, pvcTemplate }) => ({
        metadata: { name: template },
        spec: {
          accessModes: ['ReadWriteOnce'],
          resources: { requests: { storage: size } },
          ...pvcTemplate,
          ...(storageClass === undefined ? {} : { storageClassName: storageClass }),
        },
      })),
    },
  }
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: metadata(`${name}-rw`),
    spec: { selector: labels, ports: [{ name: 'postgres', port: PORT }] },
  }
  return [set, service].map((made) => ({ object: made, origin }))
}

/** The required rules that the operator gives the pods of a Cluster. */
function affinityOf(
  affinity: z.infer<typeof clusterSchema>['spec']['affinity'],
  matchLabels: Readonly<Record<string, string>>,
): object {
  const { enablePodAntiAffinity = true, podAntiAffinityType, topologyKey } = affinity
  const isRequired = enablePodAntiAffinity && podAntiAffinityType === 'required'
  const terms = [
    ...(isRequired ? [{ topologyKey, labelSelector: { matchLabels } }] : []),
    ...(affinity.additionalPodAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []),
  ]
  return {
    nodeAffinity: affinity.nodeAffinity,
    podAffinity: affinity.additionalPodAffinity,
    podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms },
  }
}

function expandPooler({ object, origin }: ManifestObject): ManifestObject[] {
  const { cluster, instances, template } = parse(poolerSchema, { object, origin }).spec
  const labels = {
    ...template?.metadata?.labels,
    [CLUSTER_LABEL]: cluster.name,
    'cnpg.io/poolerName': object.metadata.name,
    'cnpg.io/podRole': 'pooler',
  }
  const pod = {
    metadata: { labels },
    spec: { ...template?.spec, containers: [{ name: 'pgbouncer' }] },
  }
  const made = {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: object.metadata,
    spec: { replicas: instances, template: pod },
  }
  return [{ object: made, origin }]
}
