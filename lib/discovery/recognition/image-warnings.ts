import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { imagesIn } from '../../cluster/manifests/transform/pulls.ts'
import { allSystems } from '../topology/catalog.ts'

/** A warning for each image in the manifests that today's nodes can't pull. */
export function imageWarnings(objects: readonly ManifestObject[]): string[] {
  const outdated = allSystems().flatMap(({ outdatedImages = [] }) => outdatedImages)
  return imagesIn(objects).flatMap((image) =>
    outdated
      .filter(([name]) => name.test(image))
      .map(([, problem]) => `the image ${image} ${problem}`),
  )
}
