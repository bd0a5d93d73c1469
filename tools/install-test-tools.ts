import { copyFile, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ensureHostPackages, missingPackages } from '../lab/artifacts/host-packages.ts'
import { giveToSudoUserAtExit } from '../lib/base/std/give-to-sudo-user.ts'
import { installFromConda } from './install-from-conda.ts'

/** `npm run test-tools`: installs the programs that tests ask for with `needsTool`, if they are missing. */

/** Packages of conda-forge, each with its program. */
const CONDA_PACKAGES = { 'kubernetes-helm=4.2.0': 'helm', 'kubernetes-client': 'kubectl' }
/** npm and npx put this folder on the PATH. */
const BIN = join(import.meta.dirname, '../node_modules/.bin')

async function installPrograms(): Promise<void> {
  const missing = missingPackages(CONDA_PACKAGES)
  if (missing.length === 0) return
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'zonefall-tools-'))
  const bin = await installFromConda(missing, scratch.path)
  for (const [name, program] of Object.entries(CONDA_PACKAGES)) {
    if (missing.includes(name)) await copyFile(join(bin, program), join(BIN, program))
  }
}

giveToSudoUserAtExit()
const results = await Promise.allSettled([
  installPrograms(),
  ensureHostPackages({ packages: { chromium: 'chromium', skopeo: 'skopeo' } }),
])
for (const result of results) {
  if (result.status === 'fulfilled') continue
  console.error(result.reason)
  process.exitCode = 1
}
