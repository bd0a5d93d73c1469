import { mkdir, readFile, statfs } from 'node:fs/promises'
import { freemem, totalmem } from 'node:os'
import { dirname } from 'node:path'
import { Cache } from '../artifacts/cache.ts'
import { areBuilt, missingRecipes } from '../artifacts/ensure-artifacts.ts'
import { BOOT_PACKAGES, missingPackages } from '../artifacts/host-packages.ts'
import { cgroups, unified } from '../machine/cgroups.ts'
import { whyUnusable } from '../machine/unified-hierarchy.ts'
import { confinesMysqld, UNCONFINE } from '../registry/confined-images.ts'
import { pulledManifest } from '../registry/pulled-manifest.ts'
import { messageOf } from '../std/error-facts.ts'
import { LabRefusal } from '../std/lab-error.ts'
import { otherWays, PRIVILEGED } from '../std/other-ways.ts'
import type { LabPaths } from '../std/paths.ts'
import { checkInotify } from './inotify.ts'
import { checkModules, unloadedModules } from './kernel-modules.ts'
import { ownArchive, plannedChanges, releaseToTake } from './prepare-host.ts'
import { tryNamespaces, tryNetwork, tryOverlay } from './try-kernel.ts'
import { ARCHITECTURE_TITLES, architectureOf } from '../../lib/base/model/architectures.ts'
import type { LabVersion } from '../../lib/base/model/kubernetes-version.ts'

export const DEFAULT_ZONES = 3
const GIB = 2 ** 30
/** Free disk space for the volumes and logs of a lab. */
const LAB_DISK_GIB = 3
/**
 * Free disk space for the first build and a lab. Measured: 3 GiB of artifacts, and 6 GiB of
 * tools and Go's caches.
 */
const BUILD_DISK_GIB = 9 + LAB_DISK_GIB
/** The same for an import, with the images of all databases. */
const IMPORT_DISK_GIB = 5 + LAB_DISK_GIB
/** A layer grows by about this factor when it is unpacked, as those of mysql:8.4 do. */
const UNPACKED_FACTOR = 3.5
/** Enough for a database of three nodes. */
const MEMORY_GIB = 4
/** kube-proxy's nftables mode refuses older kernels. */
const OLDEST_KERNEL = [5, 13] as const

/** The lab that the machine should run. */
interface Wanted {
  readonly kubernetes?: LabVersion | undefined
  readonly paths: LabPaths
  readonly zones: number
}

/** A finding that is neither good nor bad. */
interface Note {
  readonly note: string
}

/** Returns what it found, or throws a LabRefusal with what to do. */
type Check = (wanted: Wanted) => string | Promise<string | Note>

/** Without these, no lab boots. Each check relies on those before it. */
const NEEDED: Readonly<Record<string, Check>> = {
  system: checkSystem,
  root: checkRoot,
  programs: checkPrograms,
  'kernel modules': checkModules,
  cgroups: checkCgroups,
  'loop devices': checkLoopDevices,
  disk: checkDisk,
  inotify: ({ zones }) => checkInotify(zones),
  namespaces: tried(tryNamespaces),
  overlays: tried(checkOverlays),
  network: tried(() => tryNetwork(), BOOT_PACKAGES),
}

/** A lab boots with little memory, too. */
const ADVISED: Readonly<Record<string, Check>> = { memory: checkMemory, AppArmor: checkAppArmor }

/** One line of `zonefall doctor`. */
interface Finding {
  readonly check: string
  readonly state: 'ok' | 'note' | 'problem'
  readonly text: string
  /** The way to fix a problem. */
  readonly todo?: string | undefined
}

/** Refuses a machine that can't run a lab, with the first reason and what to do about it. */
export async function checkMachine(wanted: Wanted): Promise<void> {
  for (const check of Object.values(NEEDED)) await check(wanted)
}

/** Everything that a lab needs by default, and whether this machine has it. */
export async function examineMachine(paths: LabPaths): Promise<Finding[]> {
  const wanted = { paths, zones: DEFAULT_ZONES }
  const findings: Finding[] = []
  for (const [name, check] of Object.entries({ ...NEEDED, ...ADVISED })) {
    try {
      const found = await check(wanted)
      if (typeof found === 'string') findings.push({ check: name, state: 'ok', text: found })
      else findings.push({ check: name, state: 'note', text: found.note })
    } catch (error) {
      const todo = error instanceof LabRefusal ? error.hint : undefined
      findings.push({ check: name, state: 'problem', text: messageOf(error), todo })
      if (name === 'system') break
    }
  }
  return findings
}

export async function checkSystem(): Promise<string> {
  const hint = otherWays(process)
  if (process.platform !== 'linux') {
    throw new LabRefusal(`the lab needs Linux, this is ${process.platform}`, { hint })
  }
  if (architectureOf(process.arch) === undefined) {
    throw new LabRefusal(`the lab needs ${ARCHITECTURE_TITLES}, this is ${process.arch}`, { hint })
  }
  const release = (await readFile('/proc/sys/kernel/osrelease', 'utf8')).trim()
  const [major = 0, minor = 0] = release.split('.').map(Number)
  const [oldestMajor, oldestMinor] = OLDEST_KERNEL
  if (major < oldestMajor || (major === oldestMajor && minor < oldestMinor)) {
    throw new LabRefusal(
      `the lab needs Linux ${OLDEST_KERNEL.join('.')} or newer, this is ${release}`,
      { hint },
    )
  }
  return `Linux ${release} ${process.arch}`
}

async function checkRoot(): Promise<string> {
  // Only the first user namespace maps all ids. A kernel without user namespaces lacks the file.
  const ids = await readFile('/proc/self/uid_map', 'utf8').catch(() => undefined)
  if (ids !== undefined && !/^\s*0\s+0\s+4294967295\s*$/.test(ids)) {
    throw new LabRefusal("the lab needs the host's root, and this is a rootless container", {
      hint: 'Start the container as root: `sudo env "PATH=$PATH" npm run container`.',
    })
  }
  if (process.getuid?.() === 0) return 'yes'
  throw new LabRefusal('the lab needs root, for namespaces, mounts and loop devices', {
    hint: 'Run the same command after `sudo env "PATH=$PATH"`.',
  })
}

async function checkCgroups(): Promise<string> {
  if (unified !== undefined) {
    const problem = whyUnusable(await unified.top())
    if (problem !== undefined) throw new LabRefusal(problem.message, { hint: problem.hint })
    return 'v2'
  }
  const known = await readFile('/proc/self/cgroup', 'utf8')
  if (!known.includes(':memory:')) {
    throw new LabRefusal(
      'below /sys/fs/cgroup is neither cgroup v2 nor the memory hierarchy of v1',
      {
        hint: `Try \`mount -t cgroup2 cgroup2 /sys/fs/cgroup\`. ${PRIVILEGED}`,
      },
    )
  }
  return `v${cgroups.version}`
}

async function checkLoopDevices(): Promise<string> {
  if (unloadedModules().includes('loop')) return 'come with the module loop'
  await readFile('/dev/loop-control').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENXIO' || error.code === 'EPERM') {
      throw new LabRefusal('there is no usable /dev/loop-control, so no volume can be made', {
        hint: `Try \`modprobe loop\`. ${PRIVILEGED}`,
        cause: error,
      })
    }
  })
  return '/dev/loop-control is there'
}

async function checkDisk({ paths, kubernetes }: Wanted): Promise<string> {
  const state = await checkFree(dirname(paths.root), LAB_DISK_GIB)
  if (await areBuilt({ kubernetes })) return state
  return checkFree(new Cache().root, willImport() ? IMPORT_DISK_GIB : BUILD_DISK_GIB)
}

/**
 * Refuses a disk that the nodes would fill with pulled and loaded images. Each node keeps their
 * layers, and also unpacks them.
 *
 * @param layouts those of the images
 */
export async function checkDiskForImages(
  paths: LabPaths,
  layouts: readonly string[],
  nodes: number,
): Promise<void> {
  const layers = (await Promise.all(layouts.map(pulledManifest))).flatMap((one) => one.layers)
  let bytes = 0
  for (const { mediaType, size } of new Map(layers.map((one) => [one.digest, one])).values()) {
    bytes += size * (1 + (mediaType.endsWith('.tar') ? 1 : UNPACKED_FACTOR))
  }
  const imagesGiB = Math.ceil((nodes * bytes) / GIB)
  const why = `, of which your images take about ${imagesGiB} on its ${nodes} nodes`
  if (bytes > 0) await checkFree(dirname(paths.root), LAB_DISK_GIB + imagesGiB, why)
}

async function checkFree(folder: string, neededGiB: number, why: string = ''): Promise<string> {
  await mkdir(folder, { recursive: true })
  const { bavail, bsize } = await statfs(folder)
  const text = `${folder} has ${((bavail * bsize) / GIB).toFixed(1)} GiB free`
  if (bavail * bsize >= neededGiB * GIB) return text
  throw new LabRefusal(`${text}, and the lab needs ${neededGiB}${why}`, {
    hint: 'Free some, or set XDG_STATE_HOME and XDG_CACHE_HOME to a larger disk.',
  })
}

async function checkMemory(): Promise<string | Note> {
  const text = `${(totalmem() / GIB).toFixed(1)} GiB, ${(freemem() / GIB).toFixed(1)} free`
  if (totalmem() >= MEMORY_GIB * GIB) return text
  // A machine of that size reports a little less.
  return { note: `${text}; a database of three nodes needs a machine with ${MEMORY_GIB} GiB` }
}

async function checkAppArmor(): Promise<string | Note> {
  if (!(await confinesMysqld())) return 'no profile for mysqld found'
  return { note: `confines mysqld in pulled images; ${UNCONFINE}` }
}

/** A check that tries something, for which it needs root and these packages. */
function tried(
  check: Check,
  packages: Readonly<Record<string, string>> = { 'util-linux': 'unshare', mount: 'mount' },
): Check {
  return async (wanted) => {
    const lacking = process.getuid?.() === 0 ? missingPackages(packages) : ['root']
    return lacking.length === 0
      ? check(wanted)
      : { note: `not tried without ${lacking.join(', ')}` }
  }
}

async function checkOverlays({ paths }: Wanted): Promise<string> {
  await tryOverlay(dirname(dirname(paths.root)), 'XDG_STATE_HOME')
  if (!willImport() && !(await areBuilt())) await tryOverlay(new Cache().root, 'XDG_CACHE_HOME')
  return 'can be mounted'
}

async function checkPrograms(): Promise<string | Note> {
  const release = await releaseToTake()
  const changes = plannedChanges(willImport() || release ? [] : await missingRecipes())
  if (release) changes.push(`download its software from ${release.url}, or else build it`)
  return changes.length === 0 ? 'all to boot a lab' : { note: `the lab will ${changes.join('; ')}` }
}

function willImport(): boolean {
  return ownArchive() !== undefined
}
