import { z } from 'zod'
import { TIERS } from '../../base/model/choices.ts'
import { databaseAccessSchema } from '../../base/model/database-access.ts'
import { existingDatabaseSchema } from '../../base/model/existing-database.ts'
import { scenarioInfoSchema } from '../../base/model/scenario.ts'
import { targetSchema } from '../../base/model/target.ts'
import { pastRunSchema } from '../../report/records.ts'
import { copyFactsSchema } from '../../base/model/copy.ts'

/**
 * Schemas for the files with which the processes of a run exchange data. The files are external
 * input: another version, or an editor, may have written them.
 */

/** The arguments of `run`, for the command that repeats a failure. */
const commandLineSchema = z.object({
  /** The filters and flags that choose scenarios and trials. */
  choice: z.array(z.string()).readonly(),
  options: z.array(z.string()).readonly(),
})
export type CommandLine = z.infer<typeof commandLineSchema>

/** The user's choices for a run. Zonefall finds out the rest of `run.json`. */
export const runOptionsSchema = z.object({
  tier: z.enum(TIERS),
  /** Keep the deployment, and the lab if this run started it. Faults are healed all the same. */
  keep: z.boolean(),
  /** Deploy the database again for each file, even if the next file could use the old one. */
  fresh: z.boolean().exactOptional(),
  /**
   * Folder or file of manifests, by the name of the setup that they replace: `{ cassandra: '/path'
   * }`.
   */
  manifests: z.record(z.string(), z.string()),
  /** The databases of setups that the user named: `{ orders: 'mysql' }`. */
  databases: z.record(z.string(), z.string()).exactOptional(),
  /** The config file, if it defines databases. Workers load them from it. */
  definitionsFile: z.string().exactOptional(),
  /** The databases that already run, by setup. The run attaches to them, and deploys nothing. */
  existing: z.record(z.string(), existingDatabaseSchema).exactOptional(),
  /** The value of `--existing`, with which a resumed run finds the database again. */
  existingAsked: z.string().exactOptional(),
  /** SHA-256 of the objects in `manifests`. It shows whether two runs tested the same. */
  manifestsDigest: z.string().exactOptional(),
  /** The images in these manifests, by setup. */
  givenImages: z.record(z.string(), z.array(z.string())).exactOptional(),
  /** What was changed in them for the test, by setup. */
  manifestChanges: z.record(z.string(), z.array(z.string()).readonly()).exactOptional(),
  /** What the lab has in place of the real things, by setup. */
  standIns: z.record(z.string(), z.array(z.string()).readonly()).exactOptional(),
  /** The setups whose manifests are copies of running databases. */
  copies: z.record(z.string(), copyFactsSchema).exactOptional(),
  /** How to connect to databases, by the name of the setup that their manifests replace. */
  access: z.record(z.string(), databaseAccessSchema).exactOptional(),
  /** Limits for every fault; see `Goals`. */
  goals: z
    .object({ rtoMs: z.number().exactOptional(), rpoMs: z.number().exactOptional() })
    .exactOptional(),
  /** Whether the run answers if databases survive the loss of a zone. */
  asksZoneLoss: z.literal(true).exactOptional(),
  /** The zone test goes on after a trial that failed or is unknown. */
  keepGoing: z.literal(true).exactOptional(),
  /** The only zone that the zone test tries. */
  zone: z.string().exactOptional(),
  /** The zone test keeps each zone dark for at least this long. */
  holdMs: z.number().exactOptional(),
  /** The zone test has no long outage. */
  quick: z.literal(true).exactOptional(),
  /** The zone test also has the trials of a sick zone. */
  sickZone: z.literal(true).exactOptional(),
  /** The zone test also has the trials with a second failure. */
  secondFailure: z.literal(true).exactOptional(),
  /** The workloads that `--operator` has installed, each with its size and images. */
  operators: z.array(z.string()).exactOptional(),
  /** The ids of the risks that need no trial. */
  accept: z.array(z.string()).exactOptional(),
  /** Tags whose skipped scenarios count as unknown. */
  require: z.array(z.string()),
  /** The supervisor's limit for all scenarios together, in milliseconds. */
  timeLimitMs: z.number().exactOptional(),
  /**
   * The most files of scenarios that run in parallel. If absent, the target's free room decides.
   */
  parallel: z.int().min(1).exactOptional(),
  /** The planted defect that ZONEFALL_SABOTAGE names. If the run finds it, its checks work. */
  sabotage: z.string().exactOptional(),
  /** The options of the lab. */
  timers: z.enum(['eks', 'short']).exactOptional(),
  unkind: z.literal(true).exactOptional(),
  /** `--shard`, and the scenarios of all shards. */
  shard: z
    .object({ index: z.int(), count: z.int(), all: z.array(scenarioInfoSchema) })
    .exactOptional(),
  commandLine: commandLineSchema.exactOptional(),
  /** Id of the run whose unfinished scenarios this one runs. */
  resumes: z.string().exactOptional(),
})
export type RunOptions = z.infer<typeof runOptionsSchema>

/** State by kind and name; see `takeResourceSnapshot`. */
const resourceSnapshotSchema = z.record(z.string(), z.record(z.string(), z.string()))
export type ResourceSnapshot = z.infer<typeof resourceSnapshotSchema>

/** `run.json`. */
export const runFileSchema = pastRunSchema.extend({
  /**
   * Increases if a field changes its meaning or is removed. All older formats can still be read.
   */
  format: z.literal([1, 2]),
  startedAtEpochMs: z.number(),
  /** Contains the keys of the lab's own account, because faults need them. */
  target: targetSchema,
  options: runOptionsSchema,
  selected: z.array(scenarioInfoSchema),
  /** UID of the namespace kube-system. It shows whether a cluster is still the same one. */
  clusterUid: z.string(),
  /** The cluster has a record of the run, from which any machine can undo it. */
  isRecorded: z.literal(true).exactOptional(),
  /**
   * UID of the namespace that has the record. If the namespace was deleted, the record is gone too,
   * although nobody has undone the run. Absent in older files.
   */
  recordedIn: z.string().exactOptional(),
  /** The resource that two runs must not share: see `Target.lockKey`. */
  lockKey: z.string(),
  before: resourceSnapshotSchema,
  /** Set if the run took over a kept deployment: the run's id in the labels of its objects. */
  deploymentId: z.string().exactOptional(),
})
export type RunFile = z.infer<typeof runFileSchema>
