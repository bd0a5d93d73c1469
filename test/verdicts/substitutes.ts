// For `npm run real-images`. With a report's path, this program fails if the default run got a build.
import { readFileSync } from 'node:fs'
import { z } from 'zod'
import { NODE_IMAGE } from '../../lib/cluster/manifests/root-pod.ts'
import { CANARY_IMAGE } from '../../lib/faults/canary.ts'

const reportSchema = z.object({ usedImages: z.array(z.object({ name: z.string() })) })

/** No user's manifests name these, so a run doesn't pull them. */
export const MAY_BE_BUILT: readonly string[] = [
  CANARY_IMAGE,
  NODE_IMAGE,
  'ghcr.io/cloudnative-pg/cloudnative-pg:',
]

/**
 * The names under which a run's pods got the lab's builds, except those that begin with
 * one of `allowed`.
 * @throws ZodError if the report doesn't tell
 */
export function substitutesAmong(report: unknown, allowed: readonly string[]): string[] {
  const { usedImages } = reportSchema.parse(report)
  return usedImages
    .map(({ name }) => name)
    .filter((name) => !allowed.some((one) => name.startsWith(one)))
}

if (import.meta.main) {
  const report: unknown = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8'))
  for (const name of substitutesAmong(report, [CANARY_IMAGE])) {
    console.error(`error: The run got the lab's build in place of ${name}.`)
    process.exitCode = 1
  }
}
