import { z } from 'zod'
import { carriedLoadSchema } from './carried-load.ts'
import { catchUpSchema } from './catch-up.ts'
import { causeSchema, riskSchema } from './risk.ts'

/**
 * How long reads or writes may stop, unless the goal `rto` says otherwise. Kubernetes needs 50 s to
 * notice a lost node, and an operator can begin a failover only then.
 */
export const DEFAULT_RTO_MS = 150_000

/** A container outside the dark zone that restarted during a trial. */
const restartSchema = z.object({
  pod: z.string(),
  container: z.string(),
  count: z.int(),
  /** Whether the kubelet killed it because its liveness probe had failed. */
  byProbe: z.boolean(),
  /** Set if its last end came from the kernel, for lack of memory. */
  isOutOfMemory: z.literal(true).exactOptional(),
  /** Set if it restarted only once the zone was back. */
  isAfterHeal: z.literal(true).exactOptional(),
})
export type Restart = z.infer<typeof restartSchema>

/** A pod of the database outside the dark zone that was deleted during a trial. */
const displacementSchema = z.object({
  pod: z.string(),
  /** What Kubernetes gave as the reason; absent if somebody else deleted the pod. */
  by: z.enum(['preemption', 'eviction']).exactOptional(),
  /** Whether a Ready pod has taken its place. */
  isReplaced: z.boolean(),
})
export type Displacement = z.infer<typeof displacementSchema>

/** A volume outside the dark zone that grew steadily during a trial. */
const fillingVolumeSchema = z.object({
  pod: z.string(),
  claim: z.string(),
  /** From the beginning of the fault. */
  fullAfterMs: z.number(),
})
export type FillingVolume = z.infer<typeof fillingVolumeSchema>

/** An outage of reads, or of writes, in bad seconds: docs/concepts/verdict.md. Shares are from 0 to 1. */
export const outageSchema = z.object({
  /** The sum of the bad seconds. */
  badMs: z.number(),
  /** False if the service was not steady at the end. `badMs` is a lower bound then. */
  recovered: z.boolean(),
  /** For how long bad seconds had kept coming at the end; 0 after 20 s without one. */
  unsteadyMs: z.number(),
  /** The shares of the bad seconds' operations that failed, and that took over a second. */
  failed: z.number(),
  slow: z.number(),
  /** The share of the other seconds' operations that failed or took over a second. */
  errorRate: z.number(),
})
export type Outage = z.infer<typeof outageSchema>

/**
 * How long reads, or writes, were not served steadily in the other zones. Limits apply to `outage`
 * and `afterHeal`, which earlier releases lack. The other fields count from any failure until 20 s
 * pass without one.
 */
const interruptionSchema = z.object({
  /** 0 if they never stopped. */
  stoppedMs: z.number(),
  /** False if they had not resumed when the zone came back. `stoppedMs` is a lower bound then. */
  resumed: z.boolean(),
  /** The share that was still answered in this time, from 0 to 1. */
  answered: z.number(),
  /** While the zone was dark. */
  outage: outageSchema.exactOptional(),
  /** From the heal on, also in the zone that came back. */
  afterHeal: outageSchema.exactOptional(),
})
export type Interruption = z.infer<typeof interruptionSchema>

/** What the answer calls the faults of trials. */
export const TRIAL_FAULTS = {
  'zone-outage': 'outage',
  'zone-partition': 'partition',
  'zone-packet-loss': 'packet loss',
  'zone-link-cut': 'link cut',
  'zone-volume-stall': 'hung volumes',
  'zonal-shift': 'zonal shift',
} as const

/** Whether the zone only works badly or is avoided, and its nodes stay Ready. */
export function isSickZone({ fault }: Pick<ZoneTrial, 'fault'>): boolean {
  return fault !== 'zone-outage' && fault !== 'zone-partition'
}

/** What a trial did to its zone, for the answer: "does not survive a …". */
export function troubleOf(
  trial: Pick<ZoneTrial, 'fault'>,
): 'zonal shift' | 'sick zone' | undefined {
  if (!isSickZone(trial)) return undefined
  return trial.fault === 'zonal-shift' ? 'zonal shift' : 'sick zone'
}

/** What these trials have in common, if none of them has lost its zone: `a sick zone or a zonal shift`. */
export function troublesText(trials: readonly Pick<ZoneTrial, 'fault'>[]): string | undefined {
  const troubles = new Set(trials.map((trial) => troubleOf(trial)))
  if (troubles.size === 0 || troubles.has(undefined)) return undefined
  return [...troubles].map((trouble) => `a ${trouble}`).join(' or ')
}

/** What else goes wrong during an outage. */
export const secondFailureSchema = z.enum(['restart', 'empty-disks'])

const SECOND_FAILURES = { restart: 'a restart', 'empty-disks': 'empty disks' } as const

/** ` with a restart`, or nothing for a trial with one fault. */
export function besidesText({
  secondFailure,
  isReturnKnown,
}: Pick<ZoneTrial, 'secondFailure' | 'isReturnKnown'>): string {
  if (isReturnKnown) return ' with a search for headroom'
  return secondFailure ? ` with ${SECOND_FAILURES[secondFailure]}` : ''
}

/** Whether the zone was lost, and nothing else happened. Only such trials count for a "survives". */
export function isPlainLoss(
  trial: Pick<ZoneTrial, 'fault' | 'secondFailure' | 'isReturnKnown'>,
): boolean {
  return !isSickZone(trial) && trial.secondFailure === undefined && !trial.isReturnKnown
}

/** `lostMs` is the time from the oldest lost write to the fault, or to the last lost write. */
const lossSchema = z.object({ acknowledged: z.int(), lost: z.int(), lostMs: z.number() })

/** What the application's clients saw. If they only read, it has neither `writes` nor `loss`. */
const applicationTrialSchema = z.object({
  url: z.string(),
  /** The verdicts on the application and on the database. The trial's own needs both. */
  survived: z.boolean().nullable(),
  databaseSurvived: z.boolean().nullable(),
  writes: interruptionSchema.exactOptional(),
  reads: interruptionSchema.exactOptional(),
  loss: lossSchema.exactOptional(),
})
export type ApplicationTrial = z.infer<typeof applicationTrialSchema>

/** One fault in one zone: a row of the answer. A value that wasn't measured is absent. */
export const zoneTrialSchema = z.object({
  zone: z.string(),
  fault: z.enum([
    'zone-outage',
    'zone-partition',
    'zone-packet-loss',
    'zone-link-cut',
    'zone-volume-stall',
    'zonal-shift',
  ]),
  /** The zone at the other end of a link cut. */
  towards: z.string().exactOptional(),
  secondFailure: secondFailureSchema.exactOptional(),
  /** The pods that the second failure restarted, or whose disks it emptied. */
  secondPods: z.array(z.string()).readonly().exactOptional(),
  /** The database's pods in the zone, and the primary if it was one of them. */
  pods: z.array(z.string()).readonly(),
  primary: z.string().exactOptional(),
  /** The nodes that the fault hit. */
  nodes: z.array(z.string()).readonly().exactOptional(),
  /** Set if the zone was dark until its pods were evicted and all liveness probes could act. */
  isLong: z.literal(true).exactOptional(),
  /** Set for the search for headroom after another outage of its zone. It did not judge the service after its heal. */
  isReturnKnown: z.literal(true).exactOptional(),
  restarts: z.array(restartSchema).readonly().exactOptional(),
  displaced: z.array(displacementSchema).readonly().exactOptional(),
  /** The one that would be full first. Only the volumes of a running database are watched. */
  filling: fillingVolumeSchema.exactOptional(),
  /** Null if the run could not find out. */
  survived: z.boolean().nullable(),
  /** What went wrong, or why nothing can be said; a sentence each, lost data first. */
  problems: z.array(z.string()).readonly(),
  /** The kind of each of the `problems`: see `lib/verdict/trial/findings.ts`. Absent before 0.3.0. */
  problemKinds: z.array(z.string()).readonly().exactOptional(),
  /** What a failed trial has left in doubt besides. */
  otherDoubts: z
    .array(z.object({ kind: z.string(), text: z.string() }))
    .readonly()
    .exactOptional(),
  /** Why it went wrong. Empty if it survived, or if no cause is known. */
  causes: z.array(causeSchema).readonly(),
  darkMs: z.number(),
  limitMs: z.number(),
  /** Set for a sick zone without the goal `rto`. The limit then holds only after the heal. */
  hasNoLimit: z.literal(true).exactOptional(),
  writes: interruptionSchema.exactOptional(),
  reads: interruptionSchema.exactOptional(),
  loss: lossSchema.exactOptional(),
  /** Absent before 0.8.0. */
  load: carriedLoadSchema.exactOptional(),
  /** Absent before 0.8.0, and if it was not measured. */
  catchUp: catchUpSchema.exactOptional(),
  /** Set if the database has the setting `application`. */
  application: applicationTrialSchema.exactOptional(),
  /** How many reads that looked for lost writes were answered by an old primary, with old data. */
  staleReads: z.int().exactOptional(),
  /** For how long the client in the cut-off zone got stale answers to its reads. */
  cutOffStaleMs: z.number().exactOptional(),
  /** How many writes were never acknowledged, showed in a read, and were gone at the end. They fail no trial. */
  vanishedWrites: z.int().exactOptional(),
  /** Services that had endpoints before the fault, and none at its end. */
  lostServices: z.array(z.string()).readonly(),
  /** Why the database wasn't whole again after the heal, although it served its clients. */
  notRejoined: z.string().exactOptional(),
})
export type ZoneTrial = z.infer<typeof zoneTrialSchema>

/** What one scenario of `eachZone()` found out. */
export const zoneTestSchema = z.object({
  trial: zoneTrialSchema,
  /** All zones that must have had an outage before the database can be said to survive. */
  zones: z.array(z.string()).readonly(),
  /** The zones into which a failover can put the primary. The releases did not record them. */
  primaryZones: z.array(z.string()).readonly().exactOptional(),
  /** What the clients connected to, as the user knows it: `pg-rw`. */
  addresses: z.object({ writes: z.string(), reads: z.string() }),
  /** What the answer assumes, a sentence each: `Clients read and wrote at QUORUM.` */
  conditions: z.array(z.string()).readonly(),
  /** In a copy: what it took for granted of the original, such as its keyspaces or topics. */
  assumes: z.array(z.string()).readonly().exactOptional(),
  /** As they were before this fault. */
  risks: z.array(riskSchema).readonly(),
  /** The serious risks that the database had after the trial, and not before. */
  newRisks: z.array(riskSchema).readonly().exactOptional(),
})
export type ZoneTest = z.infer<typeof zoneTestSchema>

/** Trials that lost data, then other failures, then the rest. */
export function lostFirst(rows: readonly ZoneTrial[]): ZoneTrial[] {
  const weight = ({ loss, application, survived }: ZoneTrial): number =>
    (loss?.lost || application?.loss?.lost ? 2 : 0) + (survived === false ? 1 : 0)
  return rows.toSorted((a, b) => weight(b) - weight(a))
}

/** `Outage of us-east-1a` */
export function trialName(
  trial: Pick<ZoneTrial, 'fault' | 'zone' | 'towards' | 'secondFailure' | 'isReturnKnown'>,
): string {
  const { fault, zone, towards } = trial
  const name = TRIAL_FAULTS[fault].replace(/^./, (letter) => letter.toUpperCase())
  if (towards !== undefined) return `${name} between ${zone} and ${towards}`
  return `${name} ${isSickZone(trial) ? 'in' : 'of'} ${zone}${besidesText(trial)}`
}
