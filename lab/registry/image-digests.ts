import { existsSync } from 'node:fs'
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { pulledImageName } from '../../lib/base/std/image-name.ts'
import { blobPath, type LayoutImage, readLayout } from '../artifacts/oci-layout.ts'
import { imageTable, type ImageTableRow } from './image-table.ts'
import { loadedImages, loadedLayouts } from './loaded-images.ts'

export interface OwnBuild extends ImageTableRow {
  /** A pod's `imageID` ends with that of the manifest, or of the configuration for a baked image. */
  readonly digests: string[]
}

const manifestShape = z.object({ config: z.object({ digest: z.string() }) })

async function imagesIn(layouts: readonly string[]): Promise<(LayoutImage & { path: string })[]> {
  const found = layouts
    .filter((layout) => existsSync(join(layout, 'index.json')))
    .map(async (layout) =>
      (await readLayout(layout)).map((one) => ({ ...one, path: blobPath(layout, one.manifest) })),
    )
  return (await Promise.all(found)).flat()
}

/** The lab's images that are built, whether or not other images replace them. */
export async function ownBuilds(layouts: readonly string[]): Promise<OwnBuild[]> {
  const builds: OwnBuild[] = []
  for (const { name, manifest, path } of await imagesIn(layouts)) {
    const row = imageTable().find((one) => one.name === name)
    const { config } = manifestShape.parse(JSON.parse(await readFile(path, 'utf8')))
    if (row) builds.push({ ...row, digests: [manifest.digest, config.digest] })
  }
  return builds
}

/**
 * Writes the list of pulled and loaded images that `forget-images.sh` reads on each node.
 *
 * @param folder the lab's folder of real images
 * @returns whether the list has an image
 */
export async function writeDigests(folder: string): Promise<boolean> {
  const images = await imagesIn([...loadedLayouts(folder), ...loadedLayouts(loadedImages())])
  const lines = images.map(({ name, manifest }) => `${pulledImageName(name)} ${manifest.digest}\n`)
  const draft = join(folder, `.digests-${process.pid}`)
  await mkdir(folder, { recursive: true })
  await writeFile(draft, lines.join(''))
  await rename(draft, join(folder, '.digests'))
  return lines.length > 0
}
