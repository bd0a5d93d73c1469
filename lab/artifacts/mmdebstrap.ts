import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'

import type { Architecture } from '../../lib/base/model/architectures.ts'
import type { BuildContext } from './recipe.ts'
import { TARGET } from './target.ts'

const execFileAsync = promisify(execFile)

/**
 * The public keys that sign Debian 13, from the package debian-archive-keyring. Ubuntu's copy of
 * that package can be too old.
 */
const KEYS = join(import.meta.dirname, 'debian-keys')
/** mmdebstrap ties the sources to the host's keyring, and older versions have no option against it. */
const USE_KEYS = String.raw`sed -i 's/ \[signed-by=[^]]*\]//' "$1/etc/apt/sources.list"`

/**
 * Settings of the machine's own apt that decide whether and how a mirror can be reached: proxies,
 * certificates, retries and time-outs.
 */
async function reachOptions(): Promise<string[]> {
  const { stdout } = await execFileAsync('apt-config', ['dump', '--no-empty'])
  return stdout
    .split('\n')
    .filter((line) =>
      /^Acquire::((https?|ftp)::|Retries |ForceIPv|Queue-Mode|Languages )/.test(line),
    )
    .map((line) => `--aptopt=${line}`)
}

/**
 * The mirror that this machine's apt takes Debian from, or none: then mmdebstrap's own default
 * applies. Asked of apt, which reads both formats of its sources.
 */
async function ownMirror(): Promise<string | undefined> {
  if (!existsSync('/etc/os-release')) return undefined
  const release = readFileSync('/etc/os-release', 'utf8')
  const codename = /^VERSION_CODENAME="?([a-z]+)"?$/m.exec(release)?.[1]
  if (!/^ID=debian$/m.test(release) || codename === undefined) return undefined
  const { stdout } = await execFileAsync('apt-get', [
    'indextargets',
    '--format',
    '$(RELEASE) $(COMPONENT) $(REPO_URI)',
    'Created-By: Packages',
  ])
  const wanted = `${codename} main `
  return stdout
    .split('\n')
    .find((line) => line.startsWith(wanted))
    ?.slice(wanted.length)
}

/**
 * Fetches Debian packages and unpacks them into `target`, from the mirror and through the proxy
 * that this machine's apt uses. An out-of-date mirror is taken: its signature still counts, only
 * its expiry date doesn't.
 */
export async function mmdebstrap(
  context: Pick<BuildContext, 'run'>,
  target: string,
  suite: string,
  packages: readonly string[],
  options: readonly string[],
  architecture: Architecture = TARGET,
): Promise<void> {
  const mirror = process.env['ZONEFALL_DEBIAN_MIRROR'] || (await ownMirror())
  await context.run([
    'mmdebstrap',
    '--mode=root',
    '--format=directory',
    `--architectures=${architecture.name}`,
    // mmdebstrap would look for the emulator with a package that a cross-build can do without.
    '--skip=check/qemu',
    '--aptopt=Acquire::Check-Valid-Until "false"',
    '--aptopt=Acquire::Languages "none"',
    `--keyring=${KEYS}`,
    `--setup-hook=${USE_KEYS}`,
    ...(await reachOptions()),
    // Older versions take only one name in each --skip.
    ...options.flatMap((option) =>
      option.startsWith('--skip=') ? option.replaceAll(',', ' --skip=').split(' ') : option,
    ),
    `--include=${packages.join(',')}`,
    suite,
    target,
    ...(mirror === undefined ? [] : [mirror]),
  ])
  // These name this host's mirror and proxy, maybe with passwords, and artifacts are shared.
  for (const file of ['sources.list', 'apt.conf.d/99mmdebstrap']) {
    await rm(join(target, 'etc/apt', file), { force: true })
  }
}
