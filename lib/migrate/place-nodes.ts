/** Decides which pod replaces each node, and which of its claims gets each volume. */
import { posix } from 'node:path'
import { isInside } from '../cluster/kube/mounts.ts'
import type {
  ClaimTemplate,
  MigrationFacts,
  PodMount,
  PodSetup,
  SourceNode,
  SourceVolume,
  TargetPod,
} from './facts.ts'
import type { Directory } from './read-directories.ts'

export interface Placement {
  readonly node: SourceNode
  readonly pod: TargetPod
  readonly zone: string
  readonly setup: PodSetup
  /** The volumes that get a claim, those with data first. */
  readonly moves: readonly Move[]
}

export interface Move {
  readonly volume: SourceVolume
  readonly template: ClaimTemplate
  readonly claim: string
}

/** In the order of the source. A node for which no pod is left has no placement. */
export function placeNodes(facts: MigrationFacts): Placement[] {
  const pods = podsFor(facts)
  return facts.source.flatMap((node, index) => {
    const pod = pods[index]
    if (!pod) return []
    const zone = facts.zones[index] ?? node.zone
    const setup = pod.setupIn(zone)
    return [{ node, pod, zone, setup, moves: movesOf(node, pod, setup, facts.templates) }]
  })
}

/** One StatefulSet takes the nodes in their order. Among several, the rack and the zone decide. */
function podsFor({ source, target: { pods }, zones }: MigrationFacts): (TargetPod | undefined)[] {
  if (new Set(pods.map(({ statefulSet }) => statefulSet)).size === 1) return [...pods]
  const pairs = source.flatMap(({ identity, zone: own }, index) =>
    pods.map((pod) => {
      const zone = zones[index] ?? own
      const { settings } = pod.setupIn(zone)
      const same = (['datacenter', 'rack'] as const).filter(
        (name) => identity && settings[name]?.value === identity[name],
      )
      return { index, pod, fit: 2 * same.length + Number(pod.allowsZone(zone)) }
    }),
  )
  const chosen: (TargetPod | undefined)[] = []
  for (const { index, pod } of pairs.toSorted((a, b) => b.fit - a.fit))
    if (!chosen.includes(pod)) chosen[index] ??= pod
  return chosen
}

export function dataOf({ report }: Pick<SourceNode, 'report'>): Directory[] {
  return report?.directories?.filter(({ role }) => role === 'data') ?? []
}

/** The ids of the volumes with a node's data; empty unless all of them are known. */
export function dataVolumeIds(node: SourceNode): string[] {
  const ids = dataOf(node).map(({ volumeId }) => volumeId)
  return ids.every((id) => id !== undefined) ? [...new Set(ids)] : []
}

/** The volumes that must move: those that the user has named, or else those with the data. */
export function neededVolumes(node: SourceNode): SourceVolume[] {
  const lists = [node.named, dataVolumeIds(node), [node.volume?.id]]
  return (lists.find((ids) => ids.length > 0) ?? []).flatMap(
    (wanted) => node.volumes.find(({ id }) => id === wanted) ?? [],
  )
}

/** The claim template that holds a path of a container, if any does, and the path in its volume. */
export function placeOf(
  path: string,
  mounts: readonly PodMount[],
): { readonly template: string; readonly inVolume: string } | undefined {
  const mount = mounts
    .toSorted((a, b) => b.path.length - a.path.length)
    .find((one) => isInside(path, one.path))
  if (mount?.template === undefined) return undefined
  const inVolume = posix.resolve('/', mount.subPath, posix.relative(mount.path, path))
  return { template: mount.template, inVolume }
}

/** Which of a container's paths leads to a node's directory, if its volume is that of a template. */
export function pathTo(
  { inVolume }: Directory,
  template: string | undefined,
  paths: readonly string[],
  mounts: readonly PodMount[],
): string | undefined {
  return paths.find((path) => {
    const place = placeOf(path, mounts)
    return place !== undefined && place.template === template && place.inVolume === inVolume
  })
}

export function templateOf({ volumeId }: Directory, moves: readonly Move[]): string | undefined {
  return moves.find(({ volume }) => volume.id === volumeId)?.template.name
}

function movesOf(
  node: SourceNode,
  pod: TargetPod,
  setup: PodSetup,
  asked: readonly string[],
): Move[] {
  const moves: Move[] = []
  const give = (volume: SourceVolume | undefined, name: string | undefined): void => {
    const template = pod.templates.find((one) => one.name === name)
    const isTaken = moves.some((one) => one.volume === volume || one.template === template)
    if (volume && template && !isTaken)
      moves.push({ volume, template, claim: `${name}-${pod.name}` })
  }
  const needed = neededVolumes(node)
  if (needed.length === asked.length || dataVolumeIds(node).length === 0) {
    for (const [index, volume] of needed.entries()) give(volume, asked[index])
  } else {
    const pairs = needed.flatMap((volume) =>
      pod.templates.map(({ name }) => ({
        volume,
        name,
        fit: fitOf(node, volume, name, pod, setup),
      })),
    )
    for (const { volume, name } of pairs.toSorted((a, b) => b.fit - a.fit)) give(volume, name)
  }
  // A drained node needs nothing of its commit log, so that volume moves only if a claim awaits it.
  const log = node.report?.directories?.find(({ role }) => role === 'commit log')
  if (node.named.length === 0 && moves.length > 0) {
    const volume = node.volumes.find(({ id }) => id === log?.volumeId)
    give(volume, placeOf(setup.commitLog.value, pod.mounts)?.template)
  }
  return moves
}

/** Counts the directories of a volume that the pod would find. Data and an unchanged path count more. */
function fitOf(
  node: SourceNode,
  { id }: SourceVolume,
  template: string,
  pod: TargetPod,
  setup: PodSetup,
): number {
  const own = node.report?.directories?.filter(({ volumeId }) => volumeId === id) ?? []
  return own.reduce((sum, directory) => {
    const isData = directory.role === 'data'
    const paths = isData ? setup.data.value : [setup.commitLog.value]
    const path = pathTo(directory, template, paths, pod.mounts)
    return path === undefined ? sum : sum + (isData ? 4 : 1) + Number(path === directory.path)
  }, 0)
}
