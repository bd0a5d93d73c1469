import { join } from 'node:path'

import type { Architecture } from '../../../lib/base/model/architectures.ts'
import { mmdebstrap } from '../mmdebstrap.ts'
import type { BuildContext } from '../recipe.ts'

/** The `tools` of a recipe that calls `fetchDebianFiles`. */
export const DEBIAN_TOOLS = { mmdebstrap: 'Debian package mmdebstrap' }

/** Unpacks a package and what it depends on below the scratch folder, and returns their root. */
export async function fetchDebianFiles(
  context: BuildContext,
  suite: string,
  name: string,
  architecture: Architecture,
): Promise<string> {
  const root = join(context.scratchDir, name)
  context.step(`fetching ${name} of Debian ${suite}`)
  const options = ['--variant=extract', '--skip=output/dev']
  await mmdebstrap(context, root, suite, [name], options, architecture)
  return root
}
