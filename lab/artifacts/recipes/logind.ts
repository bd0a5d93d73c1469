import { join } from 'node:path'

import { REPOSITORY } from '../cache-key.ts'
import type { BuildContext, Recipe } from '../recipe.ts'

const MODULE = 'lab/artifacts/logind'

/** The static executable that tells a kubelet of its machine's shutdown. */
export const logind: Recipe = {
  name: 'logind',
  purpose: 'graceful node shutdown',
  dependsOn: [],
  sources: [MODULE, 'lab/artifacts/recipes/logind.ts'],
  parameters: {},
  tools: { go: 'Go 1.26 or newer' },
  async build(context: BuildContext): Promise<void> {
    context.step('compiling logind')
    await context.run(['go', 'build', '-trimpath', '-buildvcs=false', '-o', `${context.outDir}/`], {
      cwd: join(REPOSITORY, MODULE),
      env: { CGO_ENABLED: '0', GOFLAGS: '-mod=readonly', GOWORK: 'off', GOARCH: 'amd64' },
    })
  },
}
