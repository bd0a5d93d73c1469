import type { PackagedImage } from './packaged-image.ts'

export const valkey: PackagedImage = imageOf('valkey', 'Valkey', 'valkey/valkey', '8.1')
export const redis: PackagedImage = imageOf('redis', 'Redis', 'library/redis', '8.0')

function imageOf(name: string, title: string, repository: string, version: string): PackagedImage {
  // Valkey's programs also have the names of Redis's.
  const aliases = name === 'valkey' ? ['server', 'sentinel', 'cli'] : []
  return {
    name,
    names: [`docker.io/${repository}:${version}`],
    standsBehind: `${title} ${version} with Sentinel from Debian, without modules`,
    debian: [`${name}-server`, `${name}-sentinel`],
    account: { name, uid: 999, gid: 999, home: '/data' },
    files: {
      'valkey/docker-entrypoint.sh': 'usr/local/bin/docker-entrypoint.sh',
      'valkey/server': `usr/local/bin/${name}-server`,
    },
    commands: [
      `rm -r /etc/${name}`,
      `ln -s /usr/bin/${name}-{sentinel,cli} /usr/local/bin/`,
      ...aliases.map((program) => `ln -s valkey-${program} /usr/local/bin/redis-${program}`),
    ],
    config: {
      Entrypoint: ['docker-entrypoint.sh'],
      Cmd: [`${name}-server`],
      WorkingDir: '/data',
      ExposedPorts: { '6379/tcp': {} },
    },
  }
}
