import { z } from 'zod'
import { TIERS } from './choices.ts'
import { type CustomFault, customFaultSchema } from './custom-fault.ts'
import { faultNumbersSchema } from './fault-numbers.ts'
import { missedReceiptsSchema } from './missed-receipts.ts'
import { riskSchema } from './risk.ts'
import { withSkipKind, withTitle } from './older-formats/results.ts'
import { skipSchema } from './skip.ts'
import { capabilitiesSchema } from './target.ts'
import { zoneTestSchema } from './zone-trial.ts'
import { scenarioDetailsSchema } from './scenario-details.ts'
import { scenarioJobSchema } from './job.ts'
import { FAULT_NAMES, type FaultName, SICK_ZONE_FAULTS } from './built-in-faults.ts'

export type Tier = (typeof TIERS)[number]

export { FAULT_NAMES, type FaultName, SICK_ZONE_FAULTS }

export const scenarioNeedsSchema = z.object({
  /** At least this many zones with a usable node. */
  zones: z.int().exactOptional(),
  /** At least this many nodes in each zone. */
  nodesPerZone: z.int().exactOptional(),
  capabilities: capabilitiesSchema.exactOptional(),
})
export type ScenarioNeeds = z.infer<typeof scenarioNeedsSchema>

/** A scenario's declaration, except its title. */
export const scenarioOptionsSchema = z.object({
  tags: z.array(z.string()).readonly().default([]),
  /** Default `nightly`. */
  tier: z.enum(TIERS).exactOptional(),
  needs: scenarioNeedsSchema.exactOptional(),
  /** The faults that its body injects; `zonefall plan` lists the objects that each would hit. */
  faults: z.array(z.enum(FAULT_NAMES)).readonly().exactOptional(),
  /**
   * If the cluster refuses its faults, the scenario is skipped and the others run. Without this, the
   * whole run is refused.
   */
  skipIfRefused: z.literal(true).exactOptional(),
  /** The definitions of its custom faults. With them, `faults` has `patch-object`. */
  customFaults: z.array(customFaultSchema).readonly().exactOptional(),
  /** The Jobs that its body may run, from `defineJob()`. `zonefall plan` lists them. */
  jobs: z.array(scenarioJobSchema).readonly().exactOptional(),
  /**
   * Variables of the database's container, in place of the manifests' own. All scenarios of a file
   * share one deployment, so they must all have the same variables.
   */
  env: z.record(z.string(), z.string()).readonly().exactOptional(),
  /** Typical duration on the lab, in whole seconds; `zonefall plan` adds them up. */
  typicalSeconds: z.number().exactOptional(),
  /**
   * The time limit in milliseconds, without the time for the deployment; 0 means none. At the limit,
   * the faults are healed and the verdict is unknown. Default: an hour.
   */
  timeout: z.number().nonnegative().exactOptional(),
  /** Why its file skips it. */
  skip: z.string().exactOptional(),
  /** The file's scenarios without this are skipped. */
  only: z.literal(true).exactOptional(),
  /** For scenarios that test whether a user's database survives the loss of a zone. */
  zoneLoss: z.literal(true).exactOptional(),
  /** Set by `eachZone()`. Together, these scenarios of a setup give its answer. */
  eachZone: z.literal(true).exactOptional(),
  /** Set by `eachZone()` for a partition that runs only with `--partition`, or by its full id. */
  extraPartition: z.literal(true).exactOptional(),
  /** Set by `eachZone()` for the outage that searches for headroom. */
  forHeadroom: z.literal(true).exactOptional(),
  /**
   * Runs only for a user's database or by its full id, because the project's own manifests fail it.
   */
  onlyAsked: z.literal(true).exactOptional(),
})
export type ScenarioOptions = z.infer<typeof scenarioOptionsSchema>

/** The options as a scenario's author writes them. */
export interface DeclaredOptions extends Omit<
  ScenarioOptions,
  'tags' | 'faults' | 'customFaults' | 'skip' | 'only'
> {
  /** Skips the scenario. A text is the reason for the report. */
  readonly skip?: boolean | string | undefined
  /** Skips the other scenarios of the file. CI refuses it. */
  readonly only?: boolean
  /** Skips the scenario, because it is still to be written. */
  readonly todo?: boolean
  /** Words by which `--tags` and `--require` choose the scenario. Default: none. */
  readonly tags?: readonly string[]
  /** All faults that the body may inject: built-in ones by name, and those of `defineFault()`. */
  readonly faults?: readonly (FaultName | CustomFault)[]
}

/** The declaration that `scenario()` takes, besides the scenario's name and body. */
export interface ScenarioDeclaration extends DeclaredOptions {
  /** The statement that the scenario proves, in one sentence. */
  readonly title: string
}

/** A scenario as `zonefall list` shows it. */
export const scenarioInfoSchema = withTitle(
  z.object({
    /** `<setup>/<file>/<name>`: `cassandra/failover/cordon`. */
    id: z.string(),
    file: z.string(),
    /** Where a file of the project declares it. */
    line: z.int().exactOptional(),
    title: z.string(),
    options: scenarioOptionsSchema,
    /** What `--hold` or the long outage adds to its time. `typicalSeconds` includes that. */
    heldSeconds: z.number().exactOptional(),
    /** It came with zonefall, and is not the project's own. In zonefall's checkout, none has this. */
    isSample: z.literal(true).exactOptional(),
  }),
)
export type ScenarioInfo = z.infer<typeof scenarioInfoSchema>

/** Whether it counts in the answer if its database survives the loss of a zone. */
export function asksAboutZoneLoss({ options }: Pick<ScenarioInfo, 'options'>): boolean {
  return (options.eachZone ?? options.zoneLoss) === true
}

/** Horizontal bars below one another. The longest value fills the width. */
const barChartSchema = z.object({
  title: z.string(),
  bars: z
    .array(
      z.object({
        label: z.string(),
        value: z.number(),
        /** The value with its unit, for people to read. */
        text: z.string(),
        /** Set for a value that was not measured in the run and is there for comparison. */
        isReference: z.literal(true).exactOptional(),
      }),
    )
    .readonly(),
})
export type BarChart = z.infer<typeof barChartSchema>

/** A value that a check measured, and its limit. */
const measureSchema = z.object({
  /** The subject of the measurement: `us-east-1a`. */
  of: z.string(),
  /** `longest time without an answer`. */
  what: z.string(),
  /** When it was measured, relative to the fault; absent if that doesn't matter. */
  phase: z.string().exactOptional(),
  /** A text with the unit. */
  value: z.string(),
  /** `at most 5.0 s`; absent if there is no limit. */
  limit: z.string().exactOptional(),
  /** Whether the value is within its limit. */
  holds: z.boolean().exactOptional(),
})
export type Measure = z.infer<typeof measureSchema>

/** One assertion of a scenario, and the facts that it is based on. */
const evidenceSchema = z.object({
  check: z.string(),
  verdict: z.enum(['true', 'false', 'unknown']),
  summary: z.string(),
  data: z.record(z.string(), z.unknown()).exactOptional(),
  /** The time of the check, since the start of the run; absent in reports of earlier versions. */
  atMs: z.number().exactOptional(),
  /** How many things a check looked at. Evidence without it is a measurement, and proves nothing. */
  examined: z.number().exactOptional(),
  /** When the newest facts that it judged were read, if that was before `atMs`. */
  lookedAtMs: z.number().exactOptional(),
  /** Set if it claims something only of the time until `lookedAtMs`, which later faults can't change. */
  isAboutThePast: z.literal(true).exactOptional(),
  /** The line of the scenario that made the check: `orders.scenario.ts:12`. */
  place: z.string().exactOptional(),
  measures: z.array(measureSchema).readonly().exactOptional(),
  /** Numbers of this check to compare with one another; reports draw them. */
  chart: barChartSchema.exactOptional(),
})
export type Evidence = z.infer<typeof evidenceSchema>

/** One line of `results.ndjson`. */
export const scenarioResultSchema = withTitle(
  z.preprocess(
    withSkipKind,
    z.object({
      id: z.string(),
      file: z.string(),
      title: z.string(),
      tags: z.array(z.string()).readonly(),
      /** The faults that it declares. Absent in trials, and in reports of earlier versions. */
      faults: z.array(z.string()).readonly().exactOptional(),
      /** The names of the custom faults that `patch-object` stands for. */
      customNames: z.array(z.string()).readonly().exactOptional(),
      outcome: z.enum(['pass', 'fail', 'unknown', 'skipped']),
      /** Class of the error, for JUnit's `type`; absent when passed. */
      errorClass: z.string().exactOptional(),
      /** Why the scenario failed, is unknown or was skipped. */
      reason: z.string().exactOptional(),
      /** Only for a skipped scenario. */
      skip: skipSchema.exactOptional(),
      hint: z.string().exactOptional(),
      stack: z.string().exactOptional(),
      /**
       * Set if the error is not one that zonefall raises. It is then a defect of the harness; exit code
       * 5.
       */
      foreign: z.literal(true).exactOptional(),
      /** Set for an unknown verdict if a guard had stopped the run. */
      isStopped: z.literal(true).exactOptional(),
      /** Set for an unknown verdict that a busy machine can cause. */
      mayBeLoad: z.literal(true).exactOptional(),
      /** What was known before the fault, if a trial ended without its `zoneTest`. */
      risks: z.array(riskSchema).readonly().exactOptional(),
      /** For a pass with faults: the high risks of the manifests that it has not tested. */
      untestedRisks: z.array(riskSchema).readonly().exactOptional(),
      /** The shell command that repeats a failed or unknown scenario. Only the reports have it. */
      repeat: z.string().exactOptional(),
      details: scenarioDetailsSchema.exactOptional(),
      evidence: z.array(evidenceSchema).readonly(),
      /** The effects of its faults, one entry for each fault. Absent if it injected none. */
      numbers: z.array(faultNumbersSchema).readonly().exactOptional(),
      /** For a team's own load: the writes that were lost or altered. Absent if there are none. */
      missedReceipts: missedReceiptsSchema.exactOptional(),
      /** Only for the scenarios of `eachZone()`, and only if they came as far as their fault. */
      zoneTest: zoneTestSchema.exactOptional(),
      /** The `DOWNTIME_METHOD` of the release that ran it. Absent before 0.6.0. */
      downtimeMethod: z.int().exactOptional(),
      /** Milliseconds since the start of the run. */
      startedAtMs: z.number(),
      durationMs: z.number(),
    }),
  ),
)
export type ScenarioResult = z.infer<typeof scenarioResultSchema>
export type ScenarioOutcome = ScenarioResult['outcome']

/** The zones for which a check sets a limit. Their clients should be served during the fault too. */
export function zonesWithLimits(
  evidence: readonly Evidence[],
  counts: (measure: Measure) => boolean = () => true,
): ReadonlySet<string> {
  const measures = evidence.flatMap((one) => one.measures ?? []).filter(counts)
  return new Set(measures.flatMap(({ of, limit }) => (limit === undefined ? [] : of)))
}

/** `longest time without an answer during the fault` */
export function whatText({ what, phase }: Measure): string {
  if (phase === undefined) return what
  return `${what} ${phase === 'recovering' ? 'while recovering from' : phase} the fault`
}

/** The measured values that broke their limit. */
export function brokenLimits({ evidence }: Pick<ScenarioResult, 'evidence'>): Measure[] {
  return evidence.flatMap(({ measures = [] }) => measures).filter(({ holds }) => holds === false)
}

/**
 * Raise this when a change of the clients' load or of the measure can change a downtime. A downtime
 * never counts as worse than one of another method.
 */
export const DOWNTIME_METHOD = 3

/** The name of the evidence which says that the lab has lowered the clients' rate. */
export const RATE_EVIDENCE = 'the rate of the clients'

/** The `check` of the evidence that says why `--hold` has not prolonged a fault. */
export const HOLD_EVIDENCE = 'the effect of --hold'

/** The name of the evidence which says how old the reads were. */
export const STALENESS_EVIDENCE = 'how old was what replicas showed'

/** The `check` of the evidence with the size that the servers report, and of that about the filled rows. */
export const SIZE_EVIDENCE = 'the size of the data'
export const FILL_EVIDENCE = 'the filled rows are kept'
