import type {
  CoreV1Event,
  V1ContainerStateTerminated,
  V1ContainerStatus,
} from '@kubernetes/client-node'

/** A time in a container's life, by its node's clock. An end that is absent is open. */
interface Period {
  readonly startedAt?: Date | undefined
  readonly finishedAt?: Date | undefined
}

/** How the container ended last; undefined if it never did. */
export function lastEndOf({
  state,
  lastState,
}: V1ContainerStatus): V1ContainerStateTerminated | undefined {
  return state?.terminated ?? lastState?.terminated
}

/**
 * Those of a pod's events that the container or the whole pod had in this period, the latest last.
 * Times are whole seconds, so an event in the second of the start may be about the run before.
 */
export function eventsDuring(
  events: readonly CoreV1Event[],
  container: string,
  { startedAt, finishedAt }: Period,
): CoreV1Event[] {
  const isWithin = (time: Date | undefined): boolean =>
    Number(time) > Number(startedAt ?? 0) && Number(time) <= Number(finishedAt ?? Infinity)
  return events
    .filter(({ involvedObject: { fieldPath } }) => fieldPath?.endsWith(`{${container}}`) ?? true)
    .filter(({ firstTimestamp, lastTimestamp }) => [firstTimestamp, lastTimestamp].some(isWithin))
    .toSorted((a, b) => Number(a.lastTimestamp ?? 0) - Number(b.lastTimestamp ?? 0))
}
