import { chmod, mkdir } from 'node:fs/promises'
import { join } from 'node:path'

import { ArtifactError } from '../artifact-error.ts'
import type { BuildContext, Recipe } from '../recipe.ts'
import { sha256 } from '../seal.ts'

const VERSION = '2.9.0'
const RELEASE = `https://github.com/mamba-org/micromamba-releases/releases/download/${VERSION}-0/micromamba-linux-64`
const SHA256 = '366cd9cd8be14df1ab8ed50352a82111082a36686b2d389fdb79a92c3fafb3e3'

/** The client of conda-forge, as its makers release it. */
export const micromamba: Recipe = {
  name: 'micromamba',
  purpose: `micromamba ${VERSION}`,
  dependsOn: [],
  sources: [],
  parameters: SHA256,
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
    if ((await sha256(program)) !== SHA256) {
      throw new ArtifactError(`The downloaded micromamba has the wrong SHA-256. ${advice}`)
    }
    await chmod(program, 0o755)
  },
}
