import { copyFile, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { $ } from 'zx'
import { Cache } from '../lab/artifacts/cache.ts'
import { allKeys, ensureArtifacts } from '../lab/artifacts/ensure-artifacts.ts'
import { ensureHostPackages, missingPackages } from '../lab/artifacts/host-packages.ts'

/** `npm run test-tools`: installs the programs that tests ask for with `needsTool`, if they are missing. */

/** Packages of conda-forge, each with its program. */
const CONDA_PACKAGES = { 'kubernetes-helm=4.2.0': 'helm', 'kubernetes-client': 'kubectl' }
/** npm and npx put this folder on the PATH. */
const BIN = join(import.meta.dirname, '../node_modules/.bin')

async function findMicromamba(): Promise<string> {
  if (missingPackages({ micromamba: 'micromamba' }).length === 0) return 'micromamba'
  await ensureArtifacts({ only: ['micromamba'] })
  return join(new Cache().pathOf('micromamba', allKeys().get('micromamba') ?? ''), 'bin/micromamba')
}

async function installFromConda(): Promise<void> {
  const missing = missingPackages(CONDA_PACKAGES)
  if (missing.length === 0) return
  await using scratch = await mkdtempDisposable(join(tmpdir(), 'zonefall-tools-'))
  const prefix = join(scratch.path, 'tools')
  const env = {
    ...process.env,
    MAMBA_ROOT_PREFIX: join(scratch.path, 'mamba'),
    MAMBA_REGISTER_ENVS: 'false',
  }
  const options = ['--yes', '--quiet', '--no-deps', '--override-channels', '--channel=conda-forge']
  await $({
    env,
    timeout: '5m',
  })`${await findMicromamba()} create ${options} --prefix ${prefix} ${missing}`
  for (const [name, program] of Object.entries(CONDA_PACKAGES)) {
    if (missing.includes(name)) await copyFile(join(prefix, 'bin', program), join(BIN, program))
  }
}

const results = await Promise.allSettled([
  installFromConda(),
  ensureHostPackages({ packages: { chromium: 'chromium' } }),
])
for (const result of results) {
  if (result.status === 'fulfilled') continue
  console.error(result.reason)
  process.exitCode = 1
}
