import { type Random, seededRandom } from './seeded-random.ts'

/** Minimum and maximum, in milliseconds. */
export type LatencyRange = readonly [fromMs: number, toMs: number]

/**
 * Minimum time of each change in its intermediate state. A change takes longer if the machines and
 * disks need more time. The times are short, but no state is skipped, so that clients can meet
 * every state that they can meet on EC2.
 */
export const DEFAULT_LATENCY_MS = {
  /** `creating` of a volume. */
  createVolume: [300, 600],
  /** `deleting` of a volume. */
  deleteVolume: [150, 400],
  attachVolume: [200, 600],
  detachVolume: [200, 600],
  /** Between two attempts to detach a volume that is `busy`. */
  busyRetry: [150, 300],
  /** `modifying` of a volume, before the disk has its new size. */
  modifyVolume: [300, 800],
  /** `optimizing` of a volume. */
  optimizeVolume: [500, 1500],
  /** `pending` of a snapshot. */
  createSnapshot: [500, 1500],
  /** `pending` of a new instance, before its machine is powered on. */
  launchInstance: [200, 500],
  /** `pending` of a stopped instance. */
  startInstance: [200, 500],
  /** From a stop, reboot or termination until the machine notices it. */
  reachMachine: [0, 0],
  /** `stopping`. */
  stopInstance: [200, 500],
  /** `shutting-down`. */
  terminateInstance: [200, 500],
  /** From a change of a network ACL until packets obey it. */
  applyAcls: [200, 800],
  /** Time during which the status checks of a running instance show `initializing`. */
  statusChecks: [1000, 2000],
} as const satisfies Readonly<Record<string, LatencyRange>>

export type LatencyName = keyof typeof DEFAULT_LATENCY_MS
export type LatencyTable = Readonly<Record<LatencyName, LatencyRange>>

const LATE_MS: LatencyRange = [5000, 8000]

/** Faults that act seconds after the API's answer. EC2 promises no time, so the range is a guess. */
export const LATE_FAULTS_MS: Partial<LatencyTable> = {
  reachMachine: LATE_MS,
  applyAcls: LATE_MS,
  detachVolume: LATE_MS,
}

/**
 * Creates a function that draws latencies from a table. The same seed gives the same latencies;
 * each name has its own stream of numbers.
 */
export function createLatency<Name extends string>(
  seed: string,
  table: Readonly<Record<Name, LatencyRange>>,
): (name: Name) => number {
  const streams = new Map<Name, Random>()
  return (name) => {
    const stream = streams.get(name) ?? seededRandom(`${seed}/latency/${name}`)
    streams.set(name, stream)
    const [fromMs, toMs] = table[name]
    return fromMs + stream() * (toMs - fromMs)
  }
}
