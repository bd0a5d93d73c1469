import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'

const answerSchema = z.strictObject({
  /** Null if the answer is unknown. */
  survives: z.boolean().nullable(),
  cause: z.string().optional(),
  /** Where they are, if the folder has only the settings. */
  manifests: z.string().optional(),
  /** Another case has the same files, so this one needs no run. */
  sameAs: z.string().optional(),
  /** A replay covers it, and another case runs the same database, so this one needs no run. */
  isReplayed: z.boolean().optional(),
  /** The long suites leave it out, because this case or lab test gets the same answer from such a database. */
  coveredBy: z.string().optional(),
  /** No survey of its files can see the reason, such as a goal, or clients that ask for less than the default. */
  needsRun: z.boolean().optional(),
  /** Other databases that survive run with `--quick`, because the long outage is the same code for all. */
  hasLongOutage: z.boolean().optional(),
  /** With short timers, Kubernetes would move a pod within the limit. */
  needsEksTimers: z.boolean().optional(),
  /** The lab's DNS is scaled down to one pod first. */
  hasOneDnsPod: z.boolean().optional(),
})

/** The answers that real runs gave, by folder. */
export const ANSWERS: Readonly<Record<string, z.infer<typeof answerSchema>>> = z
  .record(z.string(), answerSchema)
  .parse(JSON.parse(readFileSync(join(INSTALL_ROOT, 'manifests/verdicts/answers.json'), 'utf8')))

/** The cases that can run on the lab. */
export const VERDICT_CASES = Object.entries(ANSWERS).filter(
  ([, { sameAs, isReplayed }]) => !sameAs && !isReplayed,
)
