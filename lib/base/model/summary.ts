import { z } from 'zod'
import { TIERS } from './choices.ts'
import { causeSchema, riskSchema } from './risk.ts'
import { type ScenarioResult, scenarioResultSchema } from './scenario.ts'
import { targetSchema } from './target.ts'
import { zoneTestSchema, zoneTrialSchema } from './zone-trial.ts'

const sentences = z.array(z.string()).readonly()

/** Whether a database survives the loss of a zone. */
const zoneLossAnswerSchema = z.object({
  /** Null if the run could not find out. */
  survives: z.boolean().nullable(),
  /** The answer with its reason, in a few sentences. */
  text: z.string(),
  /** The beginning of `text`. This and all further fields come only from the zone test. */
  headline: z.string().exactOptional(),
  /** The part of `text` that says what a database that survives has lost, and how long it was down. */
  figures: z.string().exactOptional(),
  setup: z.string().exactOptional(),
  /** Set if `--zone` chose one zone, and the database survived its loss. */
  onlyZone: z.string().exactOptional(),
  /** In the order in which they were tried. */
  rows: z.array(zoneTrialSchema).readonly().exactOptional(),
  /** Why it doesn't survive, if that was clear without a fault. Otherwise the rows have the causes. */
  causes: z.array(causeSchema).readonly().exactOptional(),
  /** Without those that are the cause of a row; the worst first. */
  risks: z.array(riskSchema).readonly().exactOptional(),
  addresses: zoneTestSchema.shape.addresses.exactOptional(),
  /** The risks that no trial cleared, and that the setting `accept` names. */
  accepted: z.array(z.string()).readonly().exactOptional(),
  conditions: sentences.exactOptional(),
  /** What the lab had in place of the real things, and what the answer therefore doesn't prove. */
  standIns: sentences.exactOptional(),
  notTried: sentences.exactOptional(),
})
export type ZoneLossAnswer = z.infer<typeof zoneLossAnswerSchema>

/** Facts about the machine that influence a run's figures. */
const machineFactsSchema = z.object({
  cores: z.int(),
  memoryGib: z.number(),
  /** `Linux 6.18.44`. */
  system: z.string(),
  /** Mean number of processes that ran or waited for a CPU in the last 15 minutes of the run. */
  load: z.number(),
})
export type MachineFacts = z.infer<typeof machineFactsSchema>

/** Signals that end a run in an orderly way, with their exit codes: 128 and the signal's number. */
export const INTERRUPT_CODES = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const

/** Why a run ended before its scenarios were done. */
const interruptReasonSchema = z.enum(['SIGHUP', 'SIGINT', 'SIGTERM', 'time-limit'])
export type InterruptReason = z.infer<typeof interruptReasonSchema>

/**
 * 0 pass, 1 a scenario failed, 2 a verdict is unknown, 3 refused before anything was touched,
 * 4 something could not be undone, 5 the harness itself broke, 129/130/143 interrupted.
 */
const exitCodeSchema = z.literal([0, 1, 2, 3, 4, 5, 129, 130, 143])
export type ExitCode = z.infer<typeof exitCodeSchema>

/**
 * The result of a whole run. Reports are made from it, and `report.json` has these fields besides
 * those that are derived from them. Times are of the supervisor's clock.
 */
export const summarySchema = z.object({
  runId: z.string(),
  /** ISO 8601, UTC. */
  startedAt: z.string(),
  durationMs: z.number(),
  /** The machine that zonefall ran on, and the lab if there is one; absent in older reports. */
  machine: machineFactsSchema.exactOptional(),
  /** Without secrets in `report.json`: there `aws` has no keys. */
  target: targetSchema,
  seed: z.string(),
  /** The defect that was planted on purpose (ZONEFALL_SABOTAGE). */
  sabotage: z.string().exactOptional(),
  tier: z.enum(TIERS),
  /** How many samples fit the tier and the tags, but gave way to the project's own scenarios. */
  samplesLeftOut: z.int().exactOptional(),
  results: z.array(scenarioResultSchema).readonly(),
  /**
   * The runs of a resumed or merged report, each with the scenarios whose result it gave. The times of
   * a result count from the start of that run, and `durationMs` above is the sum of all runs.
   */
  parts: z
    .array(
      z.object({
        runId: z.string(),
        startedAt: z.string(),
        seed: z.string(),
        durationMs: z.number(),
        scenarios: z.array(z.string()),
      }),
    )
    .exactOptional(),
  /** If a scenario began in several of these runs: the tries that are not in `results`. */
  otherTries: z
    .array(z.object({ id: z.string(), runId: z.string(), outcome: z.string(), reason: z.string() }))
    .exactOptional(),
  /** The answer for each database, if the run tests the loss of a zone. */
  zoneLoss: z.array(zoneLossAnswerSchema).readonly().exactOptional(),
  /** Images of the given manifests that the lab replaced with its own. */
  substitutedImages: targetSchema.shape.images.exactOptional(),
  /** Those of the target's `images` that the run's pods had. Absent before 0.4.0. */
  usedImages: targetSchema.shape.images.exactOptional(),
  /** The running databases and other workloads that were not seen healthy after the run's last fault, as `NAMESPACE/NAME`. */
  notSeenHealthy: z.array(z.string()).readonly().exactOptional(),
  /** Leftovers of the run, and objects that are missing after it; one sentence each. */
  leaks: sentences,
  /** Changes that could not be undone; one sentence each. */
  undoErrors: sentences,
  /** Errors of the harness itself; one sentence each. */
  harnessErrors: sentences,
  exitCode: exitCodeSchema,
  /** The answer about the loss of a zone, if the run gives one, and what explains the exit code. */
  verdictText: z.string(),
  interruptedBy: interruptReasonSchema.exactOptional(),
  /** Paths relative to the run's folder. */
  timelineFile: z.string(),
  journalFile: z.string(),
  logFiles: z.array(z.string()).readonly(),
  /** The clients' operations. Absent before 0.4.0. */
  historyFiles: z.array(z.string()).readonly().exactOptional(),
})
export type RunSummary = z.infer<typeof summarySchema>

/** Puts the warning about these workloads before anything else that the end of a run has to say. */
export function withHealthWarning(notSeenHealthy: readonly string[], text: string): string {
  if (notSeenHealthy.length === 0) return text
  const [verb, object] = notSeenHealthy.length === 1 ? ['was', 'it'] : ['were', 'them']
  return `${notSeenHealthy.join(' and ')} ${verb} not seen healthy again. Look after ${object} now. ${text}`
}

/** Counts of all four outcomes. The last line of a run always shows them, so skips can't hide. */
export interface OutcomeCounts {
  readonly pass: number
  readonly fail: number
  readonly unknown: number
  readonly skipped: number
}

export function countOutcomes(results: readonly ScenarioResult[]): OutcomeCounts {
  const counts = { pass: 0, fail: 0, unknown: 0, skipped: 0 }
  for (const result of results) counts[result.outcome] += 1
  return counts
}
