import type { Cluster } from '../kube/client/cluster.ts'
import { lastEndOf } from '../kube/container-events.ts'
import { hideSecrets } from '../../base/std/known-secrets.ts'

/** The reason why a container doesn't stay up, as far as it is known. */
export interface LastWords {
  readonly restarts: number
  /** Exit code of its latest end; undefined if it never ended. */
  readonly exitCode: number | undefined
  /** The last line of its log that mentions an error. */
  readonly line: string | undefined
}

const LINES_READ = 300
const Problem = /\b(ERROR|FATAL|Exception|Error)\b/
const MAX_LINE_CHARS = 300

/**
 * The reason why a pod doesn't get ready, from the logs of the container that restarted most.
 * Undefined when there is no such pod, or none of its containers ever ended.
 */
export async function lastWords(
  { core }: Cluster,
  namespace: string,
  name: string,
): Promise<LastWords | undefined> {
  const pod = await core.readNamespacedPod({ namespace, name }).catch(() => undefined)
  const [worst] = (pod?.status?.containerStatuses ?? []).toSorted(
    (a, b) => b.restartCount - a.restartCount,
  )
  if (!worst || worst.restartCount === 0) return undefined
  const log = async (previous: boolean): Promise<string> =>
    core
      .readNamespacedPodLog({
        namespace,
        name,
        container: worst.name,
        previous,
        tailLines: LINES_READ,
      })
      .catch(() => '')
  const line = lineOfProblem(await log(false)) ?? lineOfProblem(await log(true))
  return { restarts: worst.restartCount, exitCode: lastEndOf(worst)?.exitCode, line }
}

/** The last line of a log that mentions an error, cut to a readable length. */
export function lineOfProblem(log: string): string | undefined {
  // Half a secret would not be recognized.
  const line = hideSecrets(log)
    .split('\n')
    .findLast((text) => Problem.test(text))
    ?.trim()
  return line === undefined || line.length <= MAX_LINE_CHARS
    ? line
    : `${line.slice(0, MAX_LINE_CHARS)}…`
}
