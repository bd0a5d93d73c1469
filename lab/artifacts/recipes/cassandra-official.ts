import { appendFile, chmod, cp, mkdir, readdir, symlink } from 'node:fs/promises'
import { join } from 'node:path'

import { DEFAULT_PATH, type ImageConfig } from '../oci-layout.ts'
import type { BuildContext } from '../recipe.ts'
import { classPath, placeFiles } from './cassandra-parts.ts'
import { unpack } from './debian-packages.ts'

/* Account, folders, programs and variables are those of the Dockerfiles in docker-library/cassandra. */

const ACCOUNT = 'cassandra:x:999:999::/home/cassandra:/bin/sh'

/** Folders that every user may write to, by the name of their link in /opt/cassandra. */
const FOLDERS = { conf: '/etc/cassandra', data: '/var/lib/cassandra', logs: '/var/log/cassandra' }

/**
 * Makes the layer that turns Java and Cassandra's jars into Docker's official image.
 *
 * @param files those of one version, as for `placeFiles`
 */
export async function officialLayer(
  context: BuildContext,
  base: string,
  target: string,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  await unpack(context, 'utilities', target)
  await placeFiles(target, {
    'cassandra/cassandra': 'opt/cassandra/bin/cassandra',
    'cassandra/cqlsh': 'opt/cassandra/bin/cqlsh',
    'cassandra/docker-entrypoint.sh': 'usr/local/bin/docker-entrypoint.sh',
    'cassandra/cassandra-rackdc.properties': 'etc/cassandra/cassandra-rackdc.properties',
    'cassandra/logback.xml': 'opt/cassandra/logback.xml',
    'cassandra/logback-tools.xml': 'opt/cassandra/logback-tools.xml',
    ...files,
  })
  await symlink('mawk', join(target, 'usr/bin/awk'))
  // A pod may run as any user. The entry point writes the settings, and `sed -i` replaces their files.
  const settings = join(target, FOLDERS.conf)
  for (const file of await readdir(settings)) await chmod(join(settings, file), 0o666)
  for (const [link, folder] of Object.entries(FOLDERS)) {
    await mkdir(join(target, folder), { recursive: true })
    await chmod(join(target, folder), 0o777)
    await symlink(folder, join(target, 'opt/cassandra', link))
  }
  for (const file of ['etc/passwd', 'etc/group']) await cp(join(base, file), join(target, file))
  await appendFile(join(target, 'etc/passwd'), `${ACCOUNT}\n`)
  await appendFile(join(target, 'etc/group'), 'cassandra:x:999:\n')
}

/** The variables of the official image, and the class path for the lab's launchers. */
export function officialEnv(
  version: string,
  javaHome: string,
  jars: readonly string[],
): Record<string, string> {
  return {
    PATH: `/opt/cassandra/bin:${DEFAULT_PATH}`,
    JAVA_HOME: javaHome,
    CASSANDRA_HOME: '/opt/cassandra',
    CASSANDRA_CONF: FOLDERS.conf,
    CASSANDRA_VERSION: version,
    CASSANDRA_CLASSPATH: classPath(jars),
    // Python would otherwise look for time zones and locales that aren't there.
    LANG: 'C.UTF-8',
  }
}

export function officialConfig(env: Readonly<Record<string, string>>): ImageConfig {
  return {
    Entrypoint: ['docker-entrypoint.sh'],
    Cmd: ['cassandra', '-f'],
    Env: Object.entries(env).map(([name, value]) => `${name}=${value}`),
    ExposedPorts: { '7000/tcp': {}, '7001/tcp': {}, '7199/tcp': {}, '9042/tcp': {} },
  }
}
