import type { DatabaseDefinition } from 'zonefall/config'

export const etcd: DatabaseDefinition = {
  name: 'etcd',
  title: 'etcd',
  port: 2379,
  driver: new URL('./driver.ts', import.meta.url),
  // The variable of Bitnami's image. Other logins are named in the setup's `credentials`.
  login: ({ all: { ETCD_ROOT_PASSWORD: password } }) =>
    password && { username: { text: 'root' }, password },
}
