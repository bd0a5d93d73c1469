import { rename } from 'node:fs/promises'
import { join } from 'node:path'

import type { BuildContext, Recipe } from '../recipe.ts'
import { type CondaPackage, fetchCondaPackage } from './conda-package.ts'

export const GO_VERSION = '1.26.8'

/** Too old for the lab's modules. It only fetches the official release. */
const BOOTSTRAP: CondaPackage = {
  name: 'go',
  version: '1.26.3',
  build: 'h282a287_0',
  sha256: '55e33ea26cb7d52150b3fa7f8cab54a114ba26171d81fd62740c90ca20a86c73',
}

/** The official Go. It comes through the user's GOPROXY, verified by Go's checksum database. */
export const go: Recipe = {
  name: 'go',
  purpose: `Go ${GO_VERSION}`,
  dependsOn: [],
  sources: [],
  parameters: GO_VERSION,
  tools: { micromamba: 'client of conda-forge' },
  async build(context: BuildContext): Promise<void> {
    const prefix = await fetchCondaPackage(context, BOOTSTRAP)
    context.step(`fetching Go ${GO_VERSION}`)
    const modules = join(context.scratchDir, 'modules')
    await context.run([join(prefix, 'go/bin/go'), 'version'], {
      cwd: context.scratchDir,
      env: { GOTOOLCHAIN: `go${GO_VERSION}`, GOMODCACHE: modules },
    })
    const toolchain = `golang.org/toolchain@v0.0.1-go${GO_VERSION}.linux-amd64`
    await rename(join(modules, toolchain), context.outDir)
  },
}
