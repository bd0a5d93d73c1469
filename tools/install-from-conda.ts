import { join } from 'node:path'
import { $ } from 'zx'
import { Cache } from '../lab/artifacts/cache.ts'
import { allKeys, ensureArtifacts } from '../lab/artifacts/ensure-artifacts.ts'
import { missingPackages } from '../lab/artifacts/host-packages.ts'

/**
 * Installs packages of conda-forge below a folder, without their dependencies.
 *
 * @returns the folder with their programs
 */
export async function installFromConda(
  packages: readonly string[],
  folder: string,
): Promise<string> {
  const prefix = join(folder, 'tools')
  const env = {
    ...process.env,
    MAMBA_ROOT_PREFIX: join(folder, 'mamba'),
    MAMBA_REGISTER_ENVS: 'false',
  }
  const options = ['--yes', '--quiet', '--no-deps', '--override-channels', '--channel=conda-forge']
  await $({
    env,
    timeout: '5m',
  })`${await findMicromamba()} create ${options} --prefix ${prefix} ${packages}`
  return join(prefix, 'bin')
}

async function findMicromamba(): Promise<string> {
  if (missingPackages({ micromamba: 'micromamba' }).length === 0) return 'micromamba'
  await ensureArtifacts({ only: ['micromamba'] })
  return join(new Cache().pathOf('micromamba', allKeys().get('micromamba') ?? ''), 'bin/micromamba')
}
