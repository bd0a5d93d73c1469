import type { Fact } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { parseProperties, parseYaml } from '../../discovery/server-config/formats.ts'
import {
  mountsFile,
  type PodConfig,
  skipsEntryPoint,
} from '../../discovery/server-config/pod-config.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'

/** cass-operator puts all files into the variable CONFIG_FILE_DATA. */
export const CASSANDRA: Dialect = {
  files: /\.ya?ml$|^CONFIG_FILE_DATA$/,
  parse: parseYaml,
  programs: /^(cassandra|scylla)$/,
  variables: /^CASSANDRA_(CFG_YAML_)?/,
  ignoresVariables: (pod) => keepsFile(pod, 'cassandra.yaml'),
}

export const RACKDC: Dialect = {
  files: /^cassandra-rackdc\.properties$/,
  parse: parseProperties,
  ignoresVariables: (pod) => keepsFile(pod, 'cassandra-rackdc.properties'),
}

export function seedLists(config: Configuration): Fact<string>[] {
  const ofBitnami = config.pods.some((pod) => pod.isBitnami && !mountsFile(pod, 'scylla.yaml'))
  return [
    ...config.settings(CASSANDRA).matching(/(^|\.)seeds$/),
    ...(ofBitnami ? config.variables(/^SCYLLADB_SEEDS$/) : []),
  ]
}

/** Only the entry point writes the variables into a file. Bitnami's leaves a mounted file alone. */
function keepsFile(pod: PodConfig, name: string): boolean {
  return skipsEntryPoint(pod, /^cassandra$/) || (pod.isBitnami && mountsFile(pod, name))
}
