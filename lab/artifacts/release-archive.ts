import { readFileSync } from 'node:fs'
import { join } from 'node:path'

import { z } from 'zod'

import { LabRefusal } from '../std/lab-error.ts'
import { REPOSITORY } from './cache-key.ts'

const releaseArchive = z.object({
  url: z.url({ protocol: /^https?$/ }),
  sha256: z.hash('sha256').toLowerCase(),
  /** What `lab cache key` printed for its sources. */
  key: z.string().optional(),
})

/** The built lab of a release, as `lab cache export` wrote it. */
export type ReleaseArchive = z.infer<typeof releaseArchive>

const manifest = z.object({
  labArchive: z
    .union([
      // The keys tell the architectures apart.
      releaseArchive.required().array(),
      releaseArchive.transform((archive) => [archive]),
      z.object({ url: z.literal(''), sha256: z.literal('') }).transform(() => []),
    ])
    .optional(),
})

/**
 * The archive that `labArchive` in zonefall's package.json names, if any. A clone may have changed
 * a recipe since that release. The archive is then of no use, and not worth its download.
 * @param key that of the present sources and this architecture
 * @throws LabRefusal if the field is neither empty nor valid
 */
export function readReleaseArchive(
  key: string,
  file: string = join(REPOSITORY, 'package.json'),
): ReleaseArchive | undefined {
  const parsed = manifest.safeParse(JSON.parse(readFileSync(file, 'utf8')))
  if (parsed.success) return parsed.data.labArchive?.find((one) => (one.key ?? key) === key)
  throw new LabRefusal(`labArchive in ${file} is not valid`, {
    hint: 'Give it a "url" with http or https and a "sha256" of 64 hex digits, or leave both empty. In a list, each entry also needs a "key".',
  })
}
