import { etcd } from './etcd.ts'
import { mariadb } from './mariadb.ts'
import { mongodb } from './mongodb.ts'
import type { PackagedImage } from './packaged-image.ts'
import { patroni } from './patroni.ts'
import { pgbouncer } from './pgbouncer.ts'
import { redis, valkey } from './valkey.ts'

/** A new image needs a file in this folder and an entry here. */
export const PACKAGED_IMAGES: readonly PackagedImage[] = [
  mariadb,
  patroni,
  pgbouncer,
  valkey,
  redis,
  mongodb,
  etcd,
]
