import { type DatabaseFacts, madeAndDeleted } from '../../model/database-facts.ts'
import type { ShownLogin, Variables } from '../../model/variables.ts'

const PORT = 5432
const PATRONI: readonly string[] = ['patroni', 'patroni-sync']

/** The Deployment that gives the lab's operator a second pod. */
export const LAB_STANDBY = { namespace: 'cnpg-system', name: 'cnpg-standby' } as const

export const postgresqlFacts = {
  name: 'postgresql',
  driver: new URL('./driver/operation-client.ts', import.meta.url),
  title: 'PostgreSQL',
  port: PORT,
  fewestReplicas: { count: 2, why: 'a replica is to take over from the primary' },
  isOneSet: true,
  setups: ['postgresql', 'postgresql-sync', ...PATRONI],
  operator: {
    title: 'CloudNativePG',
    kind: 'Cluster',
    group: 'postgresql.cnpg.io',
  },
  login,
  // A planned switchover, as by `kubectl cnpg promote`.
  calls: (setup, { namespace, pods, isLab }) =>
    PATRONI.includes(setup)
      ? []
      : [
          [
            'kubernetes',
            'patch clusters/status',
            pods.slice(0, 1).map((pod) => clusterOf(namespace, pod)),
          ],
          ...(isLab
            ? madeAndDeleted('deployments', `${LAB_STANDBY.namespace}/${LAB_STANDBY.name}`)
            : []),
        ],
} as const satisfies DatabaseFacts

const clusterOf = (namespace: string, pod: string): string =>
  `${namespace}/${pod.replace(/-\d+$/, '')}`

/** The variables for a password, its user and its database. Those of superusers come first. */
const LOGINS: readonly (readonly string[])[] = [
  ['PATRONI_SUPERUSER_PASSWORD', 'PATRONI_SUPERUSER_USERNAME'],
  // Zalando's Spilo
  ['PGPASSWORD_SUPERUSER', 'PGUSER_SUPERUSER'],
  // Bitnami's images, and Docker's official one
  ['POSTGRES_POSTGRES_PASSWORD'],
  ['POSTGRESQL_POSTGRES_PASSWORD'],
  ['POSTGRES_PASSWORD', 'POSTGRES_USER', 'POSTGRES_DB', 'POSTGRES_DATABASE'],
  ['POSTGRESQL_PASSWORD', 'POSTGRESQL_USERNAME', 'POSTGRESQL_DATABASE'],
  ['PGPASSWORD', 'PGUSER', 'PGDATABASE'],
]

function login({ all }: Variables): ShownLogin | undefined {
  for (const names of LOGINS) {
    const [password, username = { text: 'postgres' }, ...databases] = names.map((name) => all[name])
    if (password === undefined) continue
    // Without a name, the server looks for a database that is called like the user.
    const database = databases.length === 0 ? { text: 'postgres' } : databases.find(Boolean)
    const isKnown = typeof database === 'object' && 'text' in database
    return { username, password, ...(isKnown ? { database: database.text } : {}) }
  }
  return undefined
}
