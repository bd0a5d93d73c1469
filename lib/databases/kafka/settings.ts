import { isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { parseProperties } from '../../discovery/server-config/formats.ts'
import {
  mountsFile,
  type PodConfig,
  skipsEntryPoint,
} from '../../discovery/server-config/pod-config.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'

const SERVER = /^kafka-server-start(\.sh)?$/

export const KAFKA: Dialect = {
  files: /\.(properties|config)$/,
  parse: parseProperties,
  programs: SERVER,
  variables: /^KAFKA_(CFG_)?/,
  needsEntryPoint: true,
  ignoresVariables: (pod) =>
    skipsEntryPoint(pod, SERVER) || (pod.isBitnami && mountsFile(pod, 'server.properties')),
}

/** Says so if one of these settings may never reach the server. */
export function doubtAboutVariables(
  config: Configuration,
  names: readonly string[],
): string | undefined {
  if (!config.pods.some((pod) => KAFKA.ignoresVariables?.(pod))) return undefined
  const name = names.find((one) => {
    const variable = new RegExp(`^KAFKA_(CFG_)?${one}$`, 'i')
    return (
      config.variables(variable).length > 0 && !config.settings(KAFKA).values(one).some(isCertain)
    )
  })
  return (
    name &&
    `A variable sets ${name}, but the image ignores it if a pod brings its own command or file.`
  )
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
