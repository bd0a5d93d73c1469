import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { INSTALL_ROOT } from '../../../base/std/installation.ts'

/** Builds one of the lab's artifacts if it is missing, and returns the builder's JSON with the paths. */
export async function buildArtifact(name: string): Promise<unknown> {
  const builder = join(INSTALL_ROOT, 'lab/artifacts/main.ts')
  const { stdout } = await promisify(execFile)(process.execPath, [builder, '--only', name])
  return JSON.parse(stdout.slice(stdout.search(/^\{/m)))
}
