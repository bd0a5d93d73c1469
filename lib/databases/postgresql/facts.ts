import { type DatabaseFacts, madeAndDeleted } from '../../model/database-facts.ts'

const PORT = 5432

/** The Deployment that gives the lab's operator a second pod. */
export const LAB_STANDBY = { namespace: 'cnpg-system', name: 'cnpg-standby' } as const

export const postgresqlFacts = {
  name: 'postgresql',
  driver: new URL('./driver/operation-client.ts', import.meta.url),
  title: 'PostgreSQL',
  port: PORT,
  fewestReplicas: { count: 2, why: 'a replica is to take over from the primary' },
  isOneSet: true,
  setups: ['postgresql', 'postgresql-sync'],
  operator: {
    title: 'CloudNativePG',
    kind: 'Cluster',
    group: 'postgresql.cnpg.io',
  },
  login: ({ all }) => {
    const { PGUSER: username, PGPASSWORD: password, PGDATABASE: database } = all
    if (username === undefined || password === undefined) return undefined
    return {
      username,
      password,
      ...(typeof database === 'object' && 'text' in database ? { database: database.text } : {}),
    }
  },
  // A planned switchover, as by `kubectl cnpg promote`.
  calls: (_setup, { namespace, pods, isLab }) => [
    [
      'kubernetes',
      'patch clusters/status',
      pods.slice(0, 1).map((pod) => clusterOf(namespace, pod)),
    ],
    ...(isLab ? madeAndDeleted('deployments', `${LAB_STANDBY.namespace}/${LAB_STANDBY.name}`) : []),
  ],
} as const satisfies DatabaseFacts

const clusterOf = (namespace: string, pod: string): string =>
  `${namespace}/${pod.replace(/-\d+$/, '')}`
