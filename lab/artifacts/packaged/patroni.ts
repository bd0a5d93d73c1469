import type { PackagedImage } from './packaged-image.ts'

/** Patroni has no image of its own. Zalando's Spilo is the one that its authors publish. */
export const patroni: PackagedImage = {
  name: 'patroni',
  names: ['ghcr.io/zalando/spilo-17:4.0-p2'],
  standsBehind: "Patroni 4.0 and PostgreSQL 17 from Debian, without Spilo's scripts and extensions",
  debian: ['patroni', 'python3-psycopg2', 'postgresql-17', 'dumb-init'],
  account: { name: 'postgres', uid: 101, gid: 103, home: '/home/postgres' },
  files: { 'spilo/launch.sh': 'launch.sh' },
  commands: [
    // The package's first database, and just-in-time compilation.
    'rm -rf /var/lib/postgresql /usr/lib/*/lib{LLVM,z3}* /usr/lib/postgresql/17/lib/{llvmjit*,bitcode}',
    // A layer's files lose their dates, so Python would compile them again at each start.
    'python3 -m compileall -fq --invalidation-mode unchecked-hash /usr/lib/python3*',
  ],
  config: { Entrypoint: [], Cmd: ['/bin/sh', '/launch.sh', 'init'], Env: ['LC_ALL=C.UTF-8'] },
}
