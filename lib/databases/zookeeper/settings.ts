import type { Fact } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { parseProperties } from '../../discovery/server-config/formats.ts'
import { mountsFile } from '../../discovery/server-config/pod-config.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'

export const ZOOKEEPER: Dialect = {
  files: /\.(cfg|properties)(\.dynamic)?$/,
  parse: parseProperties,
  programs: /^start-zookeeper$/,
  variables: /^(ZOO|ZK|ZOOKEEPER)_/,
  // The official image and Bitnami's write this file only if there is none.
  ignoresVariables: (pod) => mountsFile(pod, 'zoo.cfg'),
}

export function serverLists(config: Configuration): Fact<string>[] {
  return config.settings(ZOOKEEPER).matching(/^(server\.\d+|servers)$/)
}
