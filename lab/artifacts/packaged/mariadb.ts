import type { PackagedImage } from './packaged-image.ts'

export const mariadb: PackagedImage = {
  name: 'mariadb',
  names: ['docker.io/library/mariadb:11.8'],
  standsBehind:
    "MariaDB 11.8 and Galera 4 from Debian, with the lab's own entry point and without healthcheck.sh",
  debian: ['mariadb-server', 'mariadb-backup', 'socat', 'gosu', 'procps'],
  account: { name: 'mysql', uid: 999, gid: 999, home: '/var/lib/mysql' },
  files: {
    'mariadb/docker-entrypoint.sh': 'usr/local/bin/docker-entrypoint.sh',
    'mariadb/mariadb.cnf': 'etc/mysql/mariadb.cnf',
  },
  commands: [
    'rm -rf /etc/mysql/mariadb.conf.d/* /var/lib/mariadb',
    'mkdir /docker-entrypoint-initdb.d',
    'install -d -m 1777 /run/mysqld',
  ],
  config: {
    Entrypoint: ['docker-entrypoint.sh'],
    Cmd: ['mariadbd'],
    Env: ['LANG=C.UTF-8'],
    ExposedPorts: { '3306/tcp': {} },
  },
}
