import { z } from 'zod'
import { buildArtifact } from '../../lib/traffic/driver/testing/build-artifact.ts'

let built: Promise<unknown> | undefined

/** The path of the lab's own kubectl. The first call builds it if it is missing. */
export async function labKubectl(): Promise<string> {
  built ??= buildArtifact('kubectl')
  return z.object({ kubectl: z.string() }).parse(await built).kubectl
}
