import { parseProperties } from '../../server-config/formats.ts'
import { mountsFile } from '../../server-config/pod-config.ts'
import type { Dialect } from '../../server-config/settings.ts'

export const KAFKA: Dialect = {
  files: /\.(properties|config)$/,
  parse: parseProperties,
  programs: /^kafka-server-start(\.sh)?$/,
  variables: /^KAFKA_(CFG_)?/,
  needsEntryPoint: true,
  fileWins: (pod) => pod.isBitnami && mountsFile(pod, 'server.properties'),
}
