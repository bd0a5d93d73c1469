import { probeInPod } from '../cluster/kube/streams/exec.ts'
import type { Cluster } from '../cluster/kube/client/cluster.ts'
import { InconclusiveError } from '../base/model/errors.ts'

/** The place where a volume is mounted in a container. */
export interface Mount {
  readonly namespace: string
  readonly pod: string
  readonly container: string
  readonly path: string
}

/** Writes a new file and waits until it is on the disk, as a database's commit does. */
const WRITE =
  'f="$0/.zonefall-io.$$"; dd if=/dev/zero of="$f" bs=512 count=1 conv=fsync && rm -f "$f"'

/**
 * Writes to a volume from inside the pod.
 *
 * @returns undefined if that worked; else the error in the pod (`Input/output error`), or why the
 * command could not run
 */
export async function writeFailure(cluster: Cluster, mount: Mount): Promise<string | undefined> {
  const { namespace, pod, container, path } = mount
  try {
    const command = ['sh', '-c', WRITE, path]
    const { exitCode, stderr } = await probeInPod(cluster, { namespace, pod, container, command })
    return exitCode === 0 ? undefined : stderr.trim()
  } catch (error) {
    if (!(error instanceof InconclusiveError)) throw error
    return error.message
  }
}

/**
 * A hanging write can't be killed. It stays in the background, and removes its file when the volume
 * works again.
 */
const TIMED_WRITE = `( ${WRITE} ) < /dev/null > /dev/null 2>&1 & sleep "$1"; kill -0 $! 2> /dev/null && exec echo late; wait $!`

/**
 * Checks whether a write to a volume takes longer than this.
 *
 * @throws InconclusiveError if the pod can't write at all
 */
export async function isWriteLate(cluster: Cluster, mount: Mount, ms: number): Promise<boolean> {
  const { namespace, pod, container, path } = mount
  const command = ['sh', '-c', TIMED_WRITE, path, String(ms / 1000)]
  const { exitCode, stdout } = await probeInPod(cluster, { namespace, pod, container, command })
  if (exitCode === 0) return stdout.trim() === 'late'
  throw new InconclusiveError(`Pod ${pod} can't write to ${path}.`)
}

/** Whether the volume itself failed, and not the attempt to run a command in the pod. */
export function isIoError(failure: string): boolean {
  return /input\/output error|read-only file system|structure needs cleaning|no such device/i.test(
    failure,
  )
}
