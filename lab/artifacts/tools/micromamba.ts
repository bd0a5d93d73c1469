import { chmod, mkdir } from 'node:fs/promises'
import { join } from 'node:path'

import { HOST_ARCHITECTURE } from '../../../lib/base/model/architectures.ts'
import { ArtifactError } from '../artifact-error.ts'
import type { BuildContext, Recipe } from '../recipe.ts'
import { sha256 } from '../seal.ts'

const VERSION = '2.9.0'
const RELEASE = `https://github.com/mamba-org/micromamba-releases/releases/download/${VERSION}-0/micromamba-${HOST_ARCHITECTURE.conda}`

/** The client of conda-forge, as its makers release it. */
export const micromamba: Recipe = {
  name: 'micromamba',
  purpose: `micromamba ${VERSION}`,
  dependsOn: [],
  sources: [],
  parameters: VERSION,
  tools: { curl: 'Debian package curl' },
  async build(context: BuildContext): Promise<void> {
    context.step(`fetching micromamba ${VERSION}`)
    await mkdir(join(context.outDir, 'bin'))
    const program = join(context.outDir, 'bin/micromamba')
    const url = process.env['ZONEFALL_MICROMAMBA_URL'] || RELEASE
    const advice = `Put micromamba 2 on the PATH, or set ZONEFALL_MICROMAMBA_URL to a copy of ${RELEASE}`
    const limits = ['--retry', '3', '--connect-timeout', '20', '--speed-time', '60']
    await context
      .run(['curl', '-fsSL', ...limits, '--output', program, '--url', url])
      .catch((cause: Error) => {
        throw new ArtifactError(`${cause.message} ${advice}`, { cause })
      })
    if ((await sha256(program)) !== HOST_ARCHITECTURE.sha256.micromamba) {
      throw new ArtifactError(`The downloaded micromamba has the wrong SHA-256. ${advice}`)
    }
    await chmod(program, 0o755)
  },
}
