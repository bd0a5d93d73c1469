import type { V1Pod } from '@kubernetes/client-node'
import type { Cluster } from '../kube/client/cluster.ts'
import { probeInPod } from '../kube/streams/exec.ts'

export interface Space {
  readonly freeBytes: number
  readonly sizeBytes: number
}

/** A pod's claim, and where its containers have mounted it. */
export interface MountedClaim {
  readonly namespace: string
  readonly pod: string
  readonly claim: string
  readonly mounts: readonly { readonly container: string; readonly path: string }[]
}

const TIMEOUT_MS = 10_000

/** The claims that a pod writes to. */
export function mountedClaims({
  metadata: { namespace = '', name: pod = '' } = {},
  spec,
}: V1Pod): MountedClaim[] {
  return (spec?.volumes ?? []).flatMap(({ name, persistentVolumeClaim }) => {
    const mounts = (spec?.containers ?? []).flatMap(({ name: container, volumeMounts = [] }) =>
      volumeMounts
        .filter((mount) => mount.name === name)
        .map(({ mountPath: path, readOnly }) => ({ container, path, readOnly })),
    )
    if (!persistentVolumeClaim || mounts.every(({ readOnly }) => readOnly)) return []
    return { namespace, pod, claim: persistentVolumeClaim.claimName, mounts }
  })
}

/**
 * Asks `df` in the first container that has it. The kubelet's figures are up to a minute old.
 *
 * @returns undefined if none answers
 */
export async function readSpace(
  cluster: Cluster,
  { namespace, pod, mounts }: MountedClaim,
): Promise<Space | undefined> {
  for (const { container, path } of mounts) {
    const request = {
      namespace,
      pod,
      container,
      command: ['df', '-Pk', '--', path],
      timeoutMs: TIMEOUT_MS,
    }
    const space = await probeInPod(cluster, request).then(
      ({ stdout }) => parseDf(stdout),
      () => undefined,
    )
    if (space) return space
  }
  return undefined
}

/** POSIX fixes the columns of `df -Pk`. The device's name and the path may have spaces. */
export function parseDf(output: string): Space | undefined {
  const [, size, free] = / (\d+) +\d+ +(-?\d+) +\d+% /.exec(output) ?? []
  return size === undefined
    ? undefined
    : { sizeBytes: Number(size) * 1024, freeBytes: Number(free) * 1024 }
}
