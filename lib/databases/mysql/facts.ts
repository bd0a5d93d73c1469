import { type DatabaseFacts, madeAndDeleted } from '../../model/database-facts.ts'

export const mysqlFacts = {
  name: 'mysql',
  driver: new URL('./driver/operation-client.ts', import.meta.url),
  title: 'MySQL',
  port: 3306,
  fewestReplicas: { count: 2, why: 'each row is to be on a primary and a replica' },
  isOneSet: true,
  setups: ['mysql', 'mysql-semisync', 'mysql-group'],
  lookalike: {
    image: /mariadb/i,
    title: 'MariaDB',
    why: 'its replication and its ids of servers differ from those of MySQL',
  },
  // The variables of the official image, which doesn't start without one of them, and of Bitnami's.
  login: ({ all, hasOthers }) => {
    const { MYSQL_ROOT_PASSWORD: password, MYSQL_ROOT_USER: username = { text: 'root' } } = all
    if (password) return { username, password }
    const isOpen = 'MYSQL_ALLOW_EMPTY_PASSWORD' in all || 'ALLOW_EMPTY_PASSWORD' in all
    const isHidden = 'MYSQL_RANDOM_ROOT_PASSWORD' in all || (hasOthers && !isOpen)
    return isHidden ? { username, password: 'unknown' } : undefined
  },
  // The tutorial's client, and the Service for the server that takes writes.
  calls: (_setup, { namespace, statefulSets }) => [
    ...madeAndDeleted('pods', `${namespace}/mysql-client`),
    ['kubernetes', 'create pods/exec', [`${namespace}/mysql-client`]],
    ...madeAndDeleted('services', ...statefulSets.map((name) => `${namespace}/${name}-primary`)),
  ],
} as const satisfies DatabaseFacts
