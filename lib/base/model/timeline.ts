import { z } from 'zod'

/**
 * One line of `timeline.ndjson`. `atMs` is milliseconds since the start of the run on the
 * supervisor's clock; every process of a run derives it from the run's start in `run.json`.
 */
export const timelineEventSchema = z.object({
  atMs: z.number(),
  source: z.enum(['supervisor', 'scenario', 'kubernetes', 'ec2', 'lab', 'agent']),
  /** Dotted, lower case: `step.begin`, `step.end`, `wait.begin`, `wait.end`, `fault.injected`, … */
  kind: z.string(),
  scenario: z.string().exactOptional(),
  /**
   * For events of the cluster: the stem of the scenario file whose deployment they concern. Absent
   * if they concern all files (a node), and if files run one after another.
   */
  file: z.string().exactOptional(),
  /** The object of the event: `pod/cassandra-0`, `node/ip-…`, `volume/vol-…`. */
  subject: z.string().exactOptional(),
  /** For the events of a fault and of its heal. Absent before 0.7.0. */
  faultId: z.string().exactOptional(),
  /** One sentence for a person. */
  text: z.string().exactOptional(),
  data: z.record(z.string(), z.unknown()).exactOptional(),
})
export type TimelineEvent = z.infer<typeof timelineEventSchema>

/** Kind of an event with a sentence that people should read during the run. */
export const NOTICE = 'notice'

/** Kind of an event with a sentence of the zone test's story. It is always printed. */
export const STORY = 'story'

/** Kind of an event with a line that a scenario has written to the console. */
export const CONSOLE = 'console'

/** The kind of an event with the progress of the current step. */
export const PROGRESS = 'progress'

/**
 * Kind of the event that a scenario writes as soon as it has failed. Its result comes only after the
 * healing, and the run may be interrupted before that.
 */
export const FAILED = 'scenario.failed'

/** Takes a scenario's failures back, because its fault had ended before them. */
export const SPOILED = 'scenario.spoiled'

/** Whether an event may concern a scenario. It doesn't if it is about another file's deployment. */
export function concerns({ file }: Pick<TimelineEvent, 'file'>, scenario: string): boolean {
  return file === undefined || scenario.startsWith(`${file}/`)
}

/** The event with the count of the clients' lost writes. It has no counts if those are not known. */
export const LOSS_COUNTED = 'clients.loss'
