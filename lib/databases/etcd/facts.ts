import type { DatabaseFacts } from '../../model/database-facts.ts'
import type { DriverOptions } from '../../model/driver.ts'
import { type Details, problems } from './problems.ts'

/** Every member takes writes, and passes them on to the leader. */
export const etcdFacts = {
  name: 'etcd',
  title: 'etcd',
  port: 2379,
  image: /^etcd$/,
  driver: new URL('./driver/index.ts', import.meta.url),
  fewestReplicas: { count: 2, why: 'the data must be in more than one zone' },
  setups: ['etcd'],
  // The variable of Bitnami's image. Other logins are named in the setting `credentials`.
  login: ({ all: { ETCD_ROOT_PASSWORD: password } }) =>
    password && { username: { text: 'root' }, password },
  problems,
} as const satisfies DatabaseFacts<DriverOptions, Details>
