import { parseYaml } from '../../discovery/server-config/formats.ts'
import { mountsFile } from '../../discovery/server-config/pod-config.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'

export const ETCD: Dialect = {
  files: /\.ya?ml$/,
  parse: parseYaml,
  programs: /^etcd$/,
  variables: /^ETCD_/,
  repeatable: /^endpoints$/,
  // With a file, etcd ignores all variables. Bitnami's image passes one that it finds.
  ignoresVariables: (pod) =>
    (pod.isBitnami && mountsFile(pod, 'etcd.yaml')) ||
    pod.variables.some(({ name }) => name === 'ETCD_CONFIG_FILE') ||
    pod.commands.some(
      ({ program, value }) =>
        program === 'etcd' && value.some((word) => /^--?config-file\b/.test(word)),
    ),
}
