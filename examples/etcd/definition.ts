import type { DatabaseDefinition } from 'zonefall/config'

/** It replaces zonefall's own definition of etcd, because it has the same name. */
export const etcd: DatabaseDefinition = {
  name: 'etcd',
  title: 'etcd',
  port: 2379,
  driver: new URL('./driver.ts', import.meta.url),
}
