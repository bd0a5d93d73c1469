import { readFile } from 'node:fs/promises'
import { z } from 'zod'
import { blobPath } from '../artifacts/oci-layout.ts'
import { TARGET } from '../artifacts/target.ts'
import { pulledManifest } from './pulled-manifest.ts'

const configShape = z.object({ architecture: z.string() })

/** skopeo copies an image that exists for only one architecture, whichever that is. */
export async function refuseOtherArchitecture(name: string, layout: string): Promise<void> {
  const path = blobPath(layout, (await pulledManifest(layout)).config)
  const { architecture } = configShape.parse(JSON.parse(await readFile(path, 'utf8')))
  if (architecture !== TARGET.name) throw new Error(`${name} exists only for ${architecture}.`)
}
