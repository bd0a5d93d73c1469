import type { V1Pod } from '@kubernetes/client-node'

/** Whether a pod's Ready condition is true and the pod isn't being deleted. */
export function isPodReady({ metadata, status }: V1Pod): boolean {
  return (
    metadata?.deletionTimestamp === undefined &&
    (status?.conditions ?? []).some(
      ({ type, status: value }) => type === 'Ready' && value === 'True',
    )
  )
}

/** Names of the claims that a pod mounts. */
export function claimsOf(pod: V1Pod): string[] {
  return (pod.spec?.volumes ?? []).flatMap(({ persistentVolumeClaim }) =>
    persistentVolumeClaim === undefined ? [] : [persistentVolumeClaim.claimName],
  )
}

/**
 * The exit code of a container that runs once; undefined until it has ended. The pod's phase can't
 * tell that, because a pod with an injected sidecar never ends. A pod that failed earlier gives 1.
 */
export function exitCodeOf({ status }: V1Pod, container: string): number | undefined {
  const { state } = status?.containerStatuses?.find(({ name }) => name === container) ?? {}
  return state?.terminated?.exitCode ?? EXIT_CODE_OF_PHASE.get(status?.phase)
}

const EXIT_CODE_OF_PHASE = new Map<string | undefined, number>([
  ['Succeeded', 0],
  ['Failed', 1],
])

/** The container that kubectl would choose. Injectors that put a sidecar first set this annotation. */
export function defaultContainerOf({ metadata, spec }: V1Pod): string {
  const names = spec?.containers.map(({ name }) => name) ?? []
  const named = metadata?.annotations?.['kubectl.kubernetes.io/default-container']
  return names.find((name) => name === named) ?? names[0] ?? ''
}
