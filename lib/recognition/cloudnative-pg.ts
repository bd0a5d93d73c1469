import { z } from 'zod'
import type { ManifestObject } from '../manifests/manifest-object.ts'
import { parse } from '../manifests/workload/workload-schema.ts'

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
const clusterSchema = z.looseObject({
  spec: z.looseObject({
    instances: z.number().default(1),
    imageName: z.string().default('ghcr.io/cloudnative-pg/postgresql'),
    resources: z.unknown().optional(),
    affinity: z
      .looseObject({
        nodeSelector: z.unknown().optional(),
        nodeAffinity: z.unknown().optional(),
        tolerations: z.unknown().optional(),
      })
      .optional(),
    topologySpreadConstraints: z.unknown().optional(),
    storage: storage.optional(),
    walStorage: storage.optional(),
    bootstrap: z
      .looseObject({ initdb: application, recovery: application, pg_basebackup: application })
      .optional(),
  }),
})

/**
 * The objects that CloudNativePG makes from a `Cluster`, as far as zonefall reads manifests. Its pods
 * are called `NAME-1`, `NAME-2` and so on, and so are their claims.
 */
export function madeByCloudNativePg({ object, origin }: ManifestObject): ManifestObject[] {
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
  const { nodeSelector, nodeAffinity, tolerations } = spec.affinity ?? {}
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
        metadata: { labels },
        spec: {
          nodeSelector,
          affinity: { nodeAffinity },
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
