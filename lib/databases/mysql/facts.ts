import { type DatabaseFacts, madeAndDeleted } from '../../base/model/database-facts.ts'

export const mysqlFacts = {
  name: 'mysql',
  driver: new URL('./driver/operation-client.ts', import.meta.url),
  hooks: new URL('./hooks.ts', import.meta.url),
  title: 'MySQL',
  port: 3306,
  clientSettings: ['writesTo', 'readsFrom', 'statements', 'load'],
  // The binary log has all rows once more.
  roomFor: (bytes) => 2.5 * bytes + 2 ** 29,
  tellsCatchUp: true,
  fewestReplicas: { count: 2, why: 'each row is to be on a primary and a replica' },
  setups: ['mysql', 'mysql-semisync', 'mysql-group', 'galera'],
  // The variables of the official images, which don't start without one of them, and of Bitnami's.
  login: ({ all, hasOthers }) => {
    const password = all['MARIADB_ROOT_PASSWORD'] ?? all['MYSQL_ROOT_PASSWORD']
    const username = all['MARIADB_ROOT_USER'] ?? all['MYSQL_ROOT_USER'] ?? { text: 'root' }
    if (password) return { username, password }
    const has = (name: RegExp): boolean => Object.keys(all).some((one) => name.test(one))
    const isOpen = has(/ALLOW_EMPTY_(?:ROOT_)?PASSWORD$/)
    const isHidden = has(/_RANDOM_ROOT_PASSWORD$|_ROOT_PASSWORD_HASH$/) || (hasOthers && !isOpen)
    return isHidden ? { username, password: 'unknown' } : undefined
  },
  // The tutorial's client, and the Service for the server that takes writes.
  calls: (_setup, { namespace, namesOf }) => [
    ...madeAndDeleted('pods', `${namespace}/mysql-client`),
    ['kubernetes', 'create pods/exec', [`${namespace}/mysql-client`]],
    ...madeAndDeleted(
      'services',
      ...namesOf('StatefulSet').map((name) => `${namespace}/${name}-primary`),
    ),
  ],
} as const satisfies DatabaseFacts
