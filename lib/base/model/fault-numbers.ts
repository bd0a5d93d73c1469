import { z } from 'zod'
import { carriedLoadSchema } from './carried-load.ts'
import { catchUpSchema } from './catch-up.ts'
import { recoveryTimeSchema } from './recovery-time.ts'
import { zoneMapSchema } from './zone-map.ts'
import { type Outage, outageSchema } from './zone-trial.ts'

/** The events that may happen between a fault and steady state, mostly in this order. */
export const FAULT_PHASES = [
  /** The injection began. */
  'fault-injected',
  /** A client's operation was due, and it was never acknowledged. */
  'first-failure',
  'container-ended',
  'pod-not-ready',
  'node-not-ready',
  /** The Node object was removed. */
  'node-removed',
  /** The pod was told to end. Without its kubelet it stays in this state. */
  'pod-terminating',
  'pod-deleted',
  /** The scheduler finds no place for the replacement pod; the evidence says why. */
  'replacement-pending',
  'volume-detached',
  'heal-begun',
  /** The node is Ready again, or a new node is there in place of a removed one. */
  'node-ready',
  'fault-healed',
  'volume-attached',
  'container-started',
  'pod-ready',
  /** The database was seen to be whole: all nodes see one another, or all replicas follow. */
  'database-rejoined',
  /** The first acknowledgement after the last failure of a zone's longest outage. */
  'first-success',
  /** What the fault took away is back, and the pods are Ready. Replication may still be broken. */
  'steady-state',
] as const
export type FaultPhaseName = (typeof FAULT_PHASES)[number]

/** One row of a fault's history. */
const faultPhaseSchema = z.object({
  phase: z.enum(FAULT_PHASES),
  /** Milliseconds since the injection began. */
  atMs: z.number(),
  /** The time of the last event, if it happened to several objects. */
  lastMs: z.number().exactOptional(),
  /** Milliseconds since the row before. */
  deltaMs: z.number(),
  /** The proof: a sentence of the timeline or of a history. */
  evidence: z.string(),
})
export type FaultPhase = z.infer<typeof faultPhaseSchema>

const outagesSchema = z.object({ writes: outageSchema, reads: outageSchema })

/**
 * The service that the clients of one zone got, from the injection until steady state or until the
 * load ended. Downtime counts until the load ended or the next fault began. An operation counts at the time when it was due.
 */
const zoneServiceSchema = z.object({
  zone: z.string(),
  due: z.number(),
  ok: z.number(),
  fail: z.number(),
  /** Operations that may have happened. */
  info: z.number(),
  /** The longest time without an acknowledgement while an operation waited. */
  longestGapMs: z.number(),
  /** When the first failed operation was due, since the injection. */
  firstFailureMs: z.number().exactOptional(),
  /**
   * Length of the zone's longest outage. It begins when its first failed operation was due. It ends
   * with the first acknowledgement after the last failure, if 5 s without a failure follow. 0 if no
   * operation failed; absent if the zone was not served again, or if it was not measured.
   */
  rtoMs: z.number().exactOptional(),
  /** When that outage ended, since the injection. */
  servedAgainMs: z.number().exactOptional(),
  /** The bad seconds, to which the goal `rto` applies. Absent in reports of earlier versions. */
  outages: outagesSchema.exactOptional(),
  /** The kinds that were steady at the end, although `outages` doubts that for earlier slow answers. */
  steadyAtEnd: z
    .array(z.enum(['writes', 'reads']))
    .readonly()
    .exactOptional(),
  /** The kinds that had downtime, and no answer after their last failure; absent if there are none. */
  stillDown: z
    .array(z.enum(['writes', 'reads']))
    .readonly()
    .exactOptional(),
  /** The same as `outages` from the beginning of the heal; absent if there was none. */
  outagesAfterHeal: outagesSchema.exactOptional(),
  /** The part of an expected outage that `underLoad` added by its hold. The goal `rto` leaves it out. */
  heldMs: z.object({ writes: z.number(), reads: z.number() }).exactOptional(),
  /**
   * How many of the due operations left no record, because the client died or could not be asked.
   * All other fields count them as unanswered. Absent if there are none, and before 0.5.0.
   */
  unrecorded: z.number().exactOptional(),
  /**
   * The bad seconds that the recorded operations prove. Set only if the missing records make a
   * difference: the true downtime then lies between these and `outages`, and was not measured.
   */
  proven: z
    .object({ outages: outagesSchema, outagesAfterHeal: outagesSchema.exactOptional() })
    .exactOptional(),
  /** Latency of acknowledged operations, from the moment when they were due. */
  p99Ms: z.number().exactOptional(),
  p99BeforeMs: z.number().exactOptional(),
  /** The largest possible difference between these times and the run's clock. */
  clockUncertaintyMs: z.number(),
})
export type ZoneService = z.infer<typeof zoneServiceSchema>

/** The figure that people see. It is a lower bound unless the service was seen to recover. */
export type Downtime = Pick<Outage, 'badMs' | 'recovered'>

/**
 * The longest downtime among the clients of these zones; undefined if it was not measured. A client
 * that was not measured hides no downtime that its records or the other clients prove.
 */
export function downtimeOf(
  zones: readonly ZoneService[],
  kind: 'writes' | 'reads',
): Downtime | undefined {
  const each = zones.map((zone) => zoneDowntime(zone, kind))
  const badMs = Math.max(0, ...each.map((one) => one?.badMs ?? 0))
  if (badMs === 0 && (each.length === 0 || each.includes(undefined))) return undefined
  return { badMs, recovered: each.every((one) => one?.recovered) }
}

function zoneDowntime(zone: ZoneService, kind: 'writes' | 'reads'): Downtime | undefined {
  const { due, outages, proven, rtoMs, longestGapMs } = zone
  if (due === 0) return undefined
  // Earlier releases have no bad seconds, so their own measure stands in.
  if (!outages) return { badMs: rtoMs ?? longestGapMs, recovered: rtoMs !== undefined }
  const { badMs, recovered, errorRate } = (proven?.outages ?? outages)[kind]
  if (proven) return badMs === 0 ? undefined : { badMs, recovered: false }
  if (zone.steadyAtEnd?.includes(kind)) return { badMs, recovered: true }
  // Without any error, a service is steady unless it was hardly asked.
  return badMs === 0 && errorRate === 0 && !recovered ? undefined : { badMs, recovered }
}

/** Acknowledged operations that were lost, counted over all clients of the scenario. */
const recoveryPointSchema = z.object({
  acknowledged: z.number(),
  lost: z.number(),
  /**
   * Time from the first lost acknowledgement until the injection, or until the last lost one if
   * that is later.
   */
  lostMs: z.number(),
})
export type RecoveryPoint = z.infer<typeof recoveryPointSchema>

/**
 * The states of a node, a pod, a volume or a zone. Only `ready` is healthy; `absent` is not made
 * yet.
 */
const LANE_STATES = [
  'ready',
  'broken',
  'not-ready',
  'ending',
  'gone',
  'pending',
  'starting',
  'absent',
] as const
export type LaneState = (typeof LANE_STATES)[number]

const laneSchema = z.object({
  /** `zone/us-east-1a`, `node/ip-…`, `pod/db-0`, `volume/data-db-0`. */
  subject: z.string(),
  zone: z.string().exactOptional(),
  /** The fault that hit the subject, in a lane that shows how long a fault lasted. */
  fault: z.string().exactOptional(),
  /**
   * Each state lasts until the next. The first begins with the picture. Times count from the
   * injection.
   */
  states: z.array(z.object({ atMs: z.number(), state: z.enum(LANE_STATES) })).readonly(),
})
export type Lane = z.infer<typeof laneSchema>

/**
 * Operations of one zone's clients in each bucket of the picture, by the time when they were due.
 */
const servedSchema = z.object({
  zone: z.string(),
  served: z.array(z.number()).readonly(),
  unserved: z.array(z.number()).readonly(),
  /** Those of the served operations that took over a second or were stale; absent if there are none, and in earlier reports. */
  late: z.array(z.number()).readonly().exactOptional(),
  /** Those of the unserved operations that left no record; absent if there are none. */
  unrecorded: z.array(z.number()).readonly().exactOptional(),
  /** Latency of served operations; null if none was served. */
  p99Ms: z.array(z.number().nullable()).readonly(),
})
export type Served = z.infer<typeof servedSchema>

/**
 * Everything on one time axis, from shortly before the injection until shortly after steady state.
 */
const faultPictureSchema = z.object({
  /** Start of the picture, relative to the injection; so it is negative. */
  fromMs: z.number(),
  untilMs: z.number(),
  /** The time of steady state; absent if that was not seen. */
  steadyMs: z.number().exactOptional(),
  bucketMs: z.number(),
  clients: z.array(servedSchema).readonly(),
  /** The same for the clients of the application, if it had any. */
  application: z.array(servedSchema).readonly().exactOptional(),
  /** The times of the searches for headroom, whose operations are in no bucket. */
  searches: z
    .array(z.object({ fromMs: z.number(), untilMs: z.number() }))
    .readonly()
    .exactOptional(),
  lanes: z.array(laneSchema).readonly(),
  /** Number of lanes that were left out because there were too many. */
  omitted: z.number(),
})
export type FaultPicture = z.infer<typeof faultPictureSchema>

/**
 * How a terminated node went down. `orderly`: its kubelet ended the pods first. `unannounced`: the
 * kubelet did not, but the OS was asked to shut down. `abrupt`: neither happened. After a notice, it is
 * `drained` if its pods had stopped in time, and otherwise `overdue`.
 */
export const shutdownSchema = z.enum([
  'orderly',
  'unannounced',
  'abrupt',
  'drained',
  'overdue',
  'unknown',
])
export type Shutdown = z.infer<typeof shutdownSchema>

/** One injection. */
const injectedFaultSchema = z.object({
  /** `zone-outage` */
  name: z.string(),
  /** A custom fault's own name. Its `name` is `patch-object`. */
  customName: z.string().exactOptional(),
  /** What it was aimed at: `zone/us-east-1a`, `pod/db-0`. */
  subjects: z.array(z.string()).readonly(),
  /** The zones of its subjects. */
  zones: z.array(z.string()).readonly(),
  /** Set if a zone's outage froze its nodes, and did not cut their power. */
  isFreeze: z.literal(true).exactOptional(),
  /** Set if a zone's outage only cut its network. */
  isCutOff: z.literal(true).exactOptional(),
  /** Set for a termination. */
  shutdown: shutdownSchema.exactOptional(),
  /**
   * Until its heal began. For a deletion, a kill, a reboot or a termination: until its pods were Ready
   * again. Absent before 0.7.0, and if its end was not seen.
   */
  lastedMs: z.number().exactOptional(),
})
export type InjectedFault = z.infer<typeof injectedFaultSchema>

const downtimeSchema = outageSchema.pick({ badMs: true, recovered: true }).exactOptional()
const downtimesSchema = z.object({ writes: downtimeSchema, reads: downtimeSchema })

/**
 * The effects of one fault. All times are of the run's clock. Events that did not happen, and
 * values that were not measured, are absent.
 */
export const faultNumbersSchema = z.object({
  /** When the injection of the first fault began, since the start of the run. */
  startedAtMs: z.number(),
  phases: z.array(faultPhaseSchema).readonly(),
  /** The zones that an outage or a partition was seen to take away; absent if there are none. */
  lostZones: z.array(z.string()).readonly().exactOptional(),
  /** Empty if there were no clients. */
  zones: z.array(zoneServiceSchema).readonly(),
  /** Absent without clients, and before 0.8.0. */
  load: carriedLoadSchema.exactOptional(),
  /**
   * The longest that the writes or the reads of the spared zones together may have been down. Null if that was
   * not seen to end. Absent in trials, without clients, and before 0.9.0.
   */
  downtimeAtMostMs: z.number().nullable().exactOptional(),
  /**
   * The kinds that had downtime, with a second that is bad in any spared zone counted once. It includes the time
   * of a hold. Absent in trials, and before 0.9.0.
   */
  judgedDowntime: z
    .object({ clients: downtimesSchema, application: downtimesSchema })
    .exactOptional(),
  /** That of its last heal. Absent before 0.8.0, and if it was not measured. */
  catchUp: catchUpSchema.exactOptional(),
  /** Set if `underLoad` has held it. */
  wasHeld: z.literal(true).exactOptional(),
  /** Set if clients ran, but the scenario was cut short before it had their histories. */
  hasUnreadClients: z.literal(true).exactOptional(),
  /** The same for the clients of the application, if it had any. */
  application: z.array(zoneServiceSchema).readonly().exactOptional(),
  /**
   * The longest of the zones' RTOs; absent if a zone was not served again, or if it was not
   * measured.
   */
  rtoMs: z.number().exactOptional(),
  rpo: recoveryPointSchema.exactOptional(),
  /** Absent in reports of earlier versions. */
  picture: faultPictureSchema.exactOptional(),
  /** Absent before 0.4.0. */
  injected: z.array(injectedFaultSchema).readonly().exactOptional(),
  /** Absent before 0.4.0, and if no pod's place is known. */
  map: zoneMapSchema.exactOptional(),
  /** Absent before 0.5.0, and if pods and nodes were not seen to be back. */
  recovery: recoveryTimeSchema.exactOptional(),
})
export type FaultNumbers = z.infer<typeof faultNumbersSchema>

/** Whether the longest outage of a zone's clients began before the heal and ended after it. */
export function lastsUntilHeal({ zones, phases }: FaultNumbers, zone: ZoneService): boolean {
  const healMs = phases.find(({ phase }) => phase === 'heal-begun')?.atMs ?? Infinity
  const { servedAgainMs = 0, rtoMs = 0 } = zone
  return zones.includes(zone) && servedAgainMs > healMs && servedAgainMs - rtoMs < healMs
}
