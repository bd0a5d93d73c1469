import { parseProperties, parseYaml } from '../../server-config/formats.ts'
import { mountsFile } from '../../server-config/pod-config.ts'
import type { Dialect } from '../../server-config/settings.ts'

/** cass-operator puts all files into the variable CONFIG_FILE_DATA. */
export const CASSANDRA: Dialect = {
  files: /\.ya?ml$|^CONFIG_FILE_DATA$/,
  parse: parseYaml,
  programs: /^(cassandra|scylla)$/,
  variables: /^CASSANDRA_(CFG_YAML_)?/,
  fileWins: (pod) => pod.isBitnami && mountsFile(pod, 'cassandra.yaml'),
}

export const RACKDC: Dialect = {
  files: /^cassandra-rackdc\.properties$/,
  parse: parseProperties,
  fileWins: (pod) => pod.isBitnami && mountsFile(pod, 'cassandra-rackdc.properties'),
}
