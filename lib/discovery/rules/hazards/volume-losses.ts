import type { V1Volume } from '@kubernetes/client-node'
import { isInside, type Mount, mountAt, mountsOf } from '../../../cluster/kube/mounts.ts'
import { type Fact, isCertain } from '../../../base/model/fact.ts'
import { NO_VOLUME, UNKNOWN_DIRECTORY } from '../../../base/model/hazards.ts'
import { listOf } from '../../../base/std/list-of.ts'
import type { DataDirectory, ShownLoss, Storage, StoringServer } from '../../topology/storage.ts'

/** A directory that is on no persistent volume, or `unknown` if the objects don't show where one is. */
type Exposed = { readonly path: string; readonly mount: Mount } | 'unknown'

/** Compares the directories that the objects show with the mounts of a server. Returns the worst loss. */
export function volumeLoss(
  server: StoringServer,
  volumes: readonly V1Volume[],
  storage: Storage | undefined,
): ShownLoss | undefined {
  const all = mountsOf(server.container, volumes)
  const exposed = (storage?.directories(server) ?? []).flatMap((directory) => {
    const { imageVolume } = directory
    const mounts = imageVolume ? mountsOf(server.container, volumes, [imageVolume]) : all
    const named = directory.named.filter((fact) => !isOfInitContainer(fact, server, all))
    return judgeDirectory(server, { ...directory, named }, mounts, storage)
  })
  const certain = exposed.filter((one) => one !== 'unknown')
  const worst = certain.find(({ mount }) => !mount.volume?.hostPath) ?? certain[0]
  if (worst) {
    const problem = `keeps data in ${worst.path}, which is on ${worst.mount.passing}`
    const paths = new Set(certain.map(({ path }) => path))
    return noVolume(server, problem, listOf([...paths]), worst.mount)
  }
  if (all.some(isLasting)) return exposed.length > 0 ? unknownDirectory(server) : undefined
  const onNode = all.find(({ volume }) => volume?.hostPath)
  return noVolume(server, 'has no persistent volume', 'its data directory', onNode)
}

function judgeDirectory(
  server: StoringServer,
  { named, byDefault, usual = [] }: DataDirectory,
  mounts: readonly Mount[],
  storage: Storage | undefined,
): Exposed[] {
  const isOff = (path: string): boolean => !isLasting(mountAt(mounts, path))
  const absolute = named.filter((fact) => pathsIn(fact).length > 0)
  const certain = absolute.filter((fact) => isCertain(fact) || isInEachStart(fact, server, storage))
  const off = (certain.length > 0 ? certain : absolute).map((fact) => pathsIn(fact).filter(isOff))
  if (off.flat().length > 0) {
    const isAgreed = certain.length > 0 && off.every((paths) => paths.length > 0)
    return isAgreed ? off.flat().map((path) => offVolume(server, path, mounts)) : ['unknown']
  }
  // An `emptyDir` inside the directory may hide the very folder that has the data.
  const coverLoss = (paths: readonly string[]): Exposed[] =>
    mounts.some((one) => one.volume?.emptyDir && paths.some((own) => isInside(one.path, own)))
      ? ['unknown']
      : []
  if (certain.length > 0) return coverLoss(certain.flatMap(pathsIn))
  // Such a value comes from a Secret, or is relative to a folder that the objects don't show.
  if (named.some((fact) => isCertain(fact) && fact.value !== '')) return ['unknown']
  if (byDefault === undefined) {
    const isPlausible = absolute.length > 0 || usual.length === 0 || !usual.every(isOff)
    return isPlausible ? [] : ['unknown']
  }
  if (!isOff(byDefault)) return coverLoss([byDefault])
  const isMeant = mountAt(mounts, byDefault).volume !== undefined
  const mayBeMoved =
    named.some(({ value }) => value !== '') || (!isMeant && mayHideSetting(server, mounts))
  return [mayBeMoved ? 'unknown' : offVolume(server, byDefault, mounts)]
}

/** An init container may prepare the data under a path that the server doesn't have. */
function isOfInitContainer(
  fact: Fact<string>,
  { part }: StoringServer,
  own: readonly Mount[],
): boolean {
  if (isCertain(fact)) return false
  return (part.template.spec?.initContainers ?? []).some((container) => {
    const { path } = mountAt(mountsOf(container), fact.value)
    return own.every((mount) => mount.path !== path)
  })
}

function pathsIn({ value }: Fact<string>): string[] {
  return value.split(/\s*,\s*/).filter((path) => path.startsWith('/'))
}

/** A script may start its server in several branches, and give it the same directory in each. */
function isInEachStart(
  { value }: Fact<string>,
  { config }: StoringServer,
  storage?: Storage,
): boolean {
  const starts = config.pods
    .flatMap(({ commands }) => commands)
    .filter(({ isInit, program }) => !isInit && storage?.program.test(program))
  const hasIt = (word: string): boolean => word === value || word.endsWith(`=${value}`)
  return starts.length > 0 && starts.every((start) => start.value.some(hasIt))
}

/** Whether something that no parser has read may lead the server to its volume. */
function mayHideSetting(
  { container, config, unread }: StoringServer,
  mounts: readonly Mount[],
): boolean {
  const words = config.text.split(/[^\w./-]+/)
  return (
    unread.length > 0 ||
    (container.envFrom ?? []).some(({ secretRef }) => secretRef) ||
    mounts.some(({ volume }) => volume?.secret) ||
    mounts.some((one) => isLasting(one) && words.some((word) => isInside(word || '.', one.path)))
  )
}

function offVolume(server: StoringServer, path: string, mounts: readonly Mount[]): Exposed {
  const lasting = mounts.filter(isLasting)
  if (mayBeLinked(server, path, lasting) || lasting.some((one) => isInside(one.path, path)))
    return 'unknown'
  return { path, mount: mountAt(mounts, path) }
}

/** Whether a command of the pod's start may make a symbolic link from this directory to a volume. */
function mayBeLinked(
  { config, part }: StoringServer,
  directory: string,
  lasting: readonly Mount[],
): boolean {
  // A relative path, or one with a variable, may be anywhere.
  const mayOverlap = (word: string, path: string): boolean =>
    !/^\/[^$`*]*$/.test(word) || isInside(word, path) || isInside(path, word)
  // An init container may have the directory's volume under another path.
  const ofInit = (part.template.spec?.initContainers ?? []).flatMap((one) =>
    mountsOf(one).map(({ path }) => path),
  )
  return config.pods
    .flatMap(({ commands }) => commands)
    .filter(
      ({ program, value }) =>
        program === 'ln' && value.some((word) => /^-\w*s|^--symbolic$/.test(word)),
    )
    .some(({ value, isInit }) => {
      const paths = value.filter((word) => !word.startsWith('-'))
      // With one path, the link is made in the working directory.
      const links = paths.length === 1 ? ['.'] : paths
      return (
        lasting.some(({ path }) => paths.some((word) => mayOverlap(word, path))) &&
        [directory, ...(isInit ? ofInit : [])].some((path) =>
          links.some((word) => mayOverlap(word, path)),
        )
      )
    })
}

function isLasting({ passing }: Mount): boolean {
  return passing === undefined
}

function noVolume(
  { part, container }: StoringServer,
  problem: string,
  where: string,
  mount?: Mount,
): ShownLoss {
  return {
    id: NO_VOLUME.id,
    // Such data is still there if the pod returns to its node.
    severity: mount?.volume?.hostPath ? 'low' : 'high',
    text: `${part.name} ${problem}. A server that is restarted or replaced can come back without that data.`,
    fix: `Back the data up. Then give container ${container.name} of ${part.kind} ${part.name} a PersistentVolumeClaim that holds ${where}.`,
  }
}

function unknownDirectory({ part }: StoringServer): ShownLoss {
  return {
    id: UNKNOWN_DIRECTORY.id,
    severity: 'low',
    text: `The objects don't show whether ${part.name} keeps its data on its persistent volume.`,
    fix: 'Name a directory on that volume in a flag, a variable or a ConfigMap of the server.',
  }
}
