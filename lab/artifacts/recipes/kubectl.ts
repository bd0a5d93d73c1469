import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'

import type { BuildContext, Recipe } from '../recipe.ts'
import { TARGET } from '../target.ts'
import { DEBIAN_TOOLS, fetchDebianFiles } from '../tools/debian-files.ts'
import { DEBIAN_SUITES } from '../versions.ts'

const SUITE = DEBIAN_SUITES.node.version

/**
 * Installs the operator of PostgreSQL. No other part of the lab needs it. It may be older than the
 * lab's Kubernetes, so use only stable APIs.
 */
export const kubectl: Recipe = {
  name: 'kubectl',
  purpose: `kubectl of Debian ${SUITE}`,
  dependsOn: [],
  sources: ['lab/artifacts/recipes/kubectl.ts'],
  parameters: SUITE,
  tools: DEBIAN_TOOLS,
  async build(context: BuildContext): Promise<void> {
    const root = await fetchDebianFiles(context, SUITE, 'kubectl', TARGET)
    await copyFile(join(root, 'usr/bin/kubectl'), join(context.outDir, 'kubectl'))
  },
}
