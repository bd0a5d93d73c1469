import { z } from 'zod'
import { runOptionsSchema } from '../../base/model/run-options.ts'
import { scenarioInfoSchema } from '../../base/model/scenario.ts'
import { targetSchema } from '../../base/model/target.ts'
import { pastRunSchema } from '../../report/records.ts'

/**
 * Schemas for the files with which the processes of a run exchange data. The files are external
 * input: another version, or an editor, may have written them.
 */

export {
  type CommandLine,
  type RunOptions,
  runOptionsSchema,
} from '../../base/model/run-options.ts'

/** State by kind and name; see `takeResourceSnapshot`. */
const resourceSnapshotSchema = z.record(z.string(), z.record(z.string(), z.string()))
export type ResourceSnapshot = z.infer<typeof resourceSnapshotSchema>

/** `run.json`. */
export const runFileSchema = pastRunSchema.extend({
  /**
   * Increases if a field changes its meaning or is removed. All older formats can still be read.
   */
  format: z.literal([1, 2]),
  /** The version of zonefall that began the run. Absent in older files. */
  zonefallVersion: z.string().exactOptional(),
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
