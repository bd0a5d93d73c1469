import { mariadb } from './mariadb.ts'
import type { PackagedImage } from './packaged-image.ts'
import { patroni } from './patroni.ts'
import { pgbouncer } from './pgbouncer.ts'

/** A new image needs a file in this folder and an entry here. */
export const PACKAGED_IMAGES: readonly PackagedImage[] = [mariadb, patroni, pgbouncer]
