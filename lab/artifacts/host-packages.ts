import { existsSync } from 'node:fs'
import { mkdir, readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'

import { LabRefusal } from '../std/lab-error.ts'
import { IN_CONTAINER } from '../std/other-ways.ts'
import { ArtifactError } from './artifact-error.ts'
import { Cache } from './cache.ts'
import type { Recipe } from './recipe.ts'
import { runCommand } from './run-command.ts'

/** Debian packages that a lab needs on the host to boot: package → a command or file in it. */
export const BOOT_PACKAGES = {
  nftables: 'nft',
  iproute2: 'ip',
  e2fsprogs: 'mkfs.ext4',
  xfsprogs: 'xfs_io',
  'util-linux': 'unshare',
  mount: 'losetup',
  tar: 'tar',
  findutils: 'find',
  procps: 'ps',
} as const satisfies Record<string, string>

/** `BOOT_PACKAGES`, and the packages that are needed to build the artifacts. */
export const HOST_PACKAGES = {
  mmdebstrap: 'mmdebstrap',
  'ca-certificates': 'update-ca-certificates',
  curl: 'curl',
  'python3-pip': 'pip3',
  ...BOOT_PACKAGES,
} as const satisfies Record<string, string>

/** The packages to build these recipes and to boot a lab. */
export function packagesFor(recipes: readonly Recipe[]): Readonly<Record<string, string>> {
  return recipes.length === 0 ? BOOT_PACKAGES : HOST_PACKAGES
}

const INSTALL_TIMEOUT_MS = 10 * 60_000
const LISTS = '/var/lib/apt/lists'

/** A progress report of the installation. */
export interface HostPackagesProgress {
  readonly step: string
  readonly state: 'present' | 'installing' | 'installed'
  readonly elapsedMs: number
}

/**
 * The packages whose command or file is missing. Commands are searched for in `path`, /usr/sbin and
 * /sbin.
 */
export function missingPackages(
  packages: Readonly<Record<string, string>>,
  path = process.env['PATH'] ?? '',
): string[] {
  const folders = [...path.split(':'), '/usr/sbin', '/sbin']
  return Object.entries(packages)
    .filter(([, found]) =>
      found.startsWith('/')
        ? !existsSync(found)
        : !folders.some((folder) => existsSync(join(folder, found))),
    )
    .map(([name]) => name)
}

/**
 * Installs the missing packages with apt-get; takes a millisecond if none is missing. Needs root
 * and a Debian-like system only if there is something to install.
 * @throws LabRefusal if it can't install, ArtifactError with the log if apt-get fails.
 */
export async function ensureHostPackages(
  options: {
    onProgress?: (progress: HostPackagesProgress) => void
    /** Default: `HOST_PACKAGES`, which are all packages that the lab and its builds need. */
    packages?: Readonly<Record<string, string>>
  } = {},
): Promise<void> {
  const startedAt = performance.now()
  const tell = (state: HostPackagesProgress['state'], step: string): void => {
    options.onProgress?.({ step, state, elapsedMs: Math.round(performance.now() - startedAt) })
  }
  const packages = options.packages ?? HOST_PACKAGES
  const missing = missingPackages(packages)
  if (missing.length === 0) {
    tell('present', 'host packages')
    return
  }
  requireApt(missing)
  if (process.getuid?.() !== 0) {
    throw new LabRefusal(`this machine lacks ${missing.join(', ')}`, {
      hint: `Run \`sudo apt-get install ${missing.join(' ')}\`.`,
    })
  }
  const log = join(new Cache().root, 'logs', 'host-packages.log')
  await mkdir(dirname(log), { recursive: true })
  if (await listsAreMissing()) {
    tell('installing', 'reading the lists of packages')
    await aptGet(['update'], log)
  }
  tell('installing', `apt-get install ${missing.join(' ')}`)
  const install = ['install', '--yes', '--no-install-recommends', ...missing]
  try {
    await aptGet(install, log)
  } catch {
    // Old package lists name versions that the mirror no longer has.
    tell('installing', 'reading the lists of packages again')
    await aptGet(['update'], log)
    await aptGet(install, log)
  }
  const still = missingPackages(packages)
  if (still.length > 0) {
    throw new ArtifactError(
      `apt-get installed ${still.join(', ')}, but what the lab uses of it is not there; read ${log}.`,
      { log },
    )
  }
  tell('installed', `apt-get install ${missing.join(' ')}`)
}

/** @throws LabRefusal on a host without apt-get, with what does work there */
export function requireApt(missing: readonly string[]): void {
  if (existsSync('/usr/bin/apt-get')) return
  const own = missing.filter((name) => name in BOOT_PACKAGES || !(name in HOST_PACKAGES))
  const hints = [
    own.length > 0 && `Install ${own.join(', ')} with your package manager.`,
    own.length < missing.length &&
      `Only Debian and Ubuntu can build the lab. ${IN_CONTAINER} Or set ZONEFALL_LAB_CACHE to an archive from \`npx zonefall lab cache export\` on such a machine.`,
    '`--target eks` and `--target kubeconfig` need no lab.',
  ]
  throw new LabRefusal(`this machine lacks ${missing.join(', ')}, and has no apt-get`, {
    hint: hints.filter(Boolean).join(' '),
  })
}

async function listsAreMissing(): Promise<boolean> {
  if (!existsSync(LISTS)) return true
  return !(await readdir(LISTS)).some((name) => /_(In)?Release$/.test(name))
}

/**
 * Runs apt-get to its end, even if this process ends earlier. After an interrupted run, dpkg would
 * have to be repaired by hand.
 */
function aptGet(args: readonly string[], log: string): Promise<void> {
  return runCommand(['apt-get', '-o', 'DPkg::Lock::Timeout=300', ...args], log, {
    env: { DEBIAN_FRONTEND: 'noninteractive' },
    timeoutMs: INSTALL_TIMEOUT_MS,
    mayOutlive: true,
  })
}
