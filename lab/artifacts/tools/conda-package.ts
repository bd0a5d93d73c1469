import { readFile } from 'node:fs/promises'
import { join } from 'node:path'

import { z } from 'zod'

import { AMD64 } from '../../../lib/base/model/architectures.ts'
import { ArtifactError } from '../artifact-error.ts'
import type { BuildContext } from '../recipe.ts'

/** One file of conda-forge for x86-64. On other hosts, only one without machine code is of use. */
export interface CondaPackage {
  readonly name: string
  readonly version: string
  readonly build: string
  readonly sha256: string
}

/** Installs a package without its dependencies below the scratch folder, and returns its prefix. */
export async function fetchCondaPackage(
  context: BuildContext,
  { name, version, build, sha256 }: CondaPackage,
): Promise<string> {
  const id = `${name}-${version}-${build}`
  const prefix = join(context.scratchDir, id)
  context.step(`fetching ${name} ${version}`)
  const options = ['--yes', '--no-deps', '--override-channels', '--channel=conda-forge']
  options.push(`--platform=${AMD64.conda}`)
  const spec = `${name}=${version}=${build}`
  await context.run(['micromamba', 'create', ...options, `--prefix=${prefix}`, spec])
  // micromamba has compared the download with this digest, which is from the channel's index.
  const record = await readFile(join(prefix, 'conda-meta', `${id}.json`), 'utf8')
  if (z.object({ sha256: z.string() }).parse(JSON.parse(record)).sha256 === sha256) return prefix
  throw new ArtifactError(`${id} has the wrong SHA-256; check your mirror of conda-forge.`)
}
