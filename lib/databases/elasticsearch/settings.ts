import { parseYaml } from '../../discovery/server-config/formats.ts'
import { mountsFile } from '../../discovery/server-config/pod-config.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'

/** The official images take a variable such as `node.roles`. */
export const ELASTICSEARCH: Dialect = {
  files: /\.ya?ml$/,
  parse: parseYaml,
  expandsFiles: true,
  programs: /^(elasticsearch|opensearch|eswrapper)$/,
  variables: /^(ELASTICSEARCH_|OPENSEARCH_|ES_SETTING_)?/,
  ignoresVariables: (pod) =>
    pod.isBitnami && ['elasticsearch.yml', 'opensearch.yml'].some((name) => mountsFile(pod, name)),
}
