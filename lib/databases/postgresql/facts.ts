import { type DatabaseFacts, madeAndDeleted } from '../../base/model/database-facts.ts'
import { login } from './login.ts'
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
  clientSettings: ['writesTo', 'readsFrom', 'statements', 'load'],
  // By default, a checkpoint keeps the WAL at about 1 GiB.
  roomFor: (bytes) => 1.25 * bytes + Math.min(1.25 * bytes, 1.5 * 2 ** 30) + 2 ** 28,
  tellsCatchUp: true,
  fewestReplicas: { count: 2, why: 'a replica is to take over from the primary' },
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
