import { type DatabaseFacts, madeAndDeleted } from '../../model/database-facts.ts'
import type { ShownLogin, Variables } from '../../model/variables.ts'
import { dataDirectories, losses } from './losses.ts'

const PORT = 5432
const OPERATOR = {
  title: 'CloudNativePG',
  kind: 'Cluster',
  group: 'postgresql.cnpg.io',
  capability: 'cloudnative-pg',
} as const

/** The Deployment that gives the lab's operator a second pod. */
export const LAB_STANDBY = { namespace: 'cnpg-system', name: 'cnpg-standby' } as const

export const postgresqlFacts = {
  name: 'postgresql',
  driver: new URL('./driver/operation-client.ts', import.meta.url),
  hooks: new URL('./hooks.ts', import.meta.url),
  title: 'PostgreSQL',
  port: PORT,
  fewestReplicas: { count: 2, why: 'a replica is to take over from the primary' },
  isOneSet: true,
  setups: ['postgresql', 'postgresql-sync', 'patroni', 'patroni-sync'],
  operator: OPERATOR,
  login,
  losses,
  dataDirectories,
  calls(_setup, { namespace, namesOf, isLab }) {
    const clusters = namesOf(OPERATOR.kind).map((name) => `${namespace}/${name}`)
    const standby = `${LAB_STANDBY.namespace}/${LAB_STANDBY.name}`
    return [
      // A planned switchover, as by `kubectl cnpg promote`.
      ['kubernetes', 'patch clusters/status', clusters],
      ...(isLab && clusters.length > 0 ? madeAndDeleted('deployments', standby) : []),
    ]
  },
} as const satisfies DatabaseFacts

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
