import { join } from 'node:path'
import { z } from 'zod'
import { readTimeline } from '../../report/records.ts'
import type { StartedImage } from '../project/substituted-images.ts'
import { RUN_FILES } from '../run/run.ts'

const withImages = z.object({ images: z.array(z.object({ name: z.string(), id: z.string() })) })

/** The images that the pods of the run in this folder really had. */
export function startedImages(dir: string): StartedImage[] {
  return readTimeline(join(dir, RUN_FILES.timeline))
    .filter(({ kind }) => kind === 'container.started')
    .flatMap(({ data }) => withImages.safeParse(data).data?.images ?? [])
}
