import { parseProperties } from '../../server-config/formats.ts'
import { mountsFile, type PodConfig } from '../../server-config/pod-config.ts'
import type { Dialect } from '../../server-config/settings.ts'

export const KAFKA: Dialect = {
  files: /\.(properties|config)$/,
  parse: parseProperties,
  programs: /^kafka-server-start(\.sh)?$/,
  variables: /^KAFKA_(CFG_)?/,
  needsEntryPoint: true,
  fileWins: (pod) => pod.isBitnami && mountsFile(pod, 'server.properties'),
}

const SAMPLE_FILE = /(^|\/)config\/(kraft\/)?(server|broker)\.properties$/

/**
 * Whether a pod puts its settings on top of the sample file of Kafka's distribution. Bitnami's image
 * does that with its variables, unless a file is mounted.
 */
export function startsFromSample(pod: PodConfig): boolean {
  if (mountsFile(pod, 'server.properties') || mountsFile(pod, 'broker.properties')) return false
  const start = pod.commands.find(({ program }) => KAFKA.programs?.test(program))
  if (!start) return pod.variables.some(({ name }) => name === 'KAFKA_CFG_PROCESS_ROLES')
  // A script that names the file once more may replace it.
  const mentions = pod.scripts.join('\n').match(/(server|broker)\.properties/g) ?? []
  return (
    mentions.length === 1 &&
    start.value.includes('--override') &&
    start.value.some((word) => SAMPLE_FILE.test(word))
  )
}
