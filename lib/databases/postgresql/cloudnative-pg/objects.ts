import { z } from 'zod'
import type {
  OperatorClaims,
  OperatorObjects,
} from '../../../cluster/manifests/operator-objects.ts'
import { withoutLiveData } from './live-data.ts'
import { accountIn, makes, references } from './secrets.ts'

/** How a test deploys the objects of CloudNativePG. */
export const CLOUDNATIVE_PG_OBJECTS: OperatorObjects = {
  title: 'CloudNativePG',
  group: 'postgresql.cnpg.io',
  rights: {
    deployed: ['clusters', 'poolers', 'databases'],
    read: ['clusters', 'poolers'],
    switched: ['clusters/status'],
  },
  labNamespace: 'cnpg-system',
  backupGroups: ['barmancloud.cnpg.io'],
  references,
  kinds: {
    Cluster: { podMetadataField: 'inheritedMetadata', withoutLiveData, claims, makes, accountIn },
    Pooler: { needsTemplate: true },
    Subscription: { leftOutBecause: 'a test must not follow another database' },
  },
}

const withClaims = z.looseObject({
  metadata: z.looseObject({ name: z.string() }),
  spec: z.looseObject({
    inheritedMetadata: z
      .looseObject({ labels: z.record(z.string(), z.string()).nullish() })
      .nullish(),
    tablespaces: z.array(z.looseObject({ name: z.string() })).nullish(),
  }),
})

function claims(cluster: object): OperatorClaims | undefined {
  const { data } = withClaims.safeParse(cluster)
  if (!data) return undefined
  const { name } = data.metadata
  // The operator turns a tablespace's name into a DNS name (pkg/specs/volumes.go).
  const tablespaces = (data.spec.tablespaces ?? []).map(({ name: tablespace }) =>
    tablespace.replace(/^_/, '1').replaceAll(/[_$]/g, '-').toLowerCase(),
  )
  return {
    labels: { 'cnpg.io/cluster': name },
    inherited: data.spec.inheritedMetadata?.labels ?? {},
    prefixes: [name, `${name}-*-wal`, ...tablespaces.map((suffix) => `${name}-*-tbs-${suffix}`)],
  }
}
