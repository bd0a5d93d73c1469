import type { PackagedImage } from './packaged-image.ts'

/** The tag is the one that the lab's CloudNativePG gives to a Pooler. */
export const pgbouncer: PackagedImage = {
  name: 'pgbouncer',
  names: ['ghcr.io/cloudnative-pg/pgbouncer:1.26.1'],
  standsBehind: 'PgBouncer 1.24 from Debian',
  debian: ['pgbouncer'],
  account: { name: 'pgbouncer', uid: 998, gid: 996, home: '/run/pgbouncer' },
  commands: ['mv /usr/sbin/pgbouncer /usr/bin/'],
  config: { Entrypoint: ['/usr/bin/pgbouncer', '/etc/pgbouncer/pgbouncer.ini'] },
}
