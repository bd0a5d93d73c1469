import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { z } from 'zod'

/** Names the file that `progress-reporter.ts` writes. */
export const PROGRESS_VARIABLE = 'CHECK_PROGRESS_FILE'

const progressSchema = z.object({
  files: z.int(),
  filesDone: z.int(),
  passed: z.int(),
  failed: z.int(),
})

/** How far a run of vitest is. */
export type Progress = z.infer<typeof progressSchema>

/** Undefined before vitest has begun, and for any other program. */
export function readProgress(file: string): Progress | undefined {
  return existsSync(file) ? progressSchema.parse(JSON.parse(readFileSync(file, 'utf8'))) : undefined
}

/** For example: `120 of 522 files, 1500 tests passed, 2 failed`. */
export function describeProgress({ files, filesDone, passed, failed }: Progress): string {
  return `${filesDone} of ${files} files, ${passed} tests passed, ${failed} failed`
}

/** The processor times of a group's processes, as a text that changes while they compute. */
export function processorTimes(group: number): string {
  const { stdout, error } = spawnSync('ps', ['-A', '-o', 'pgid=', '-o', 'time='], {
    encoding: 'utf8',
  })
  // Without `ps`, only what a step prints counts as progress.
  if (error) return ''
  return stdout
    .split('\n')
    .filter((line) => Number.parseInt(line, 10) === group)
    .join('\n')
}
