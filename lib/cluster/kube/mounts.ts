import type { V1Container, V1Volume } from '@kubernetes/client-node'
import { posix } from 'node:path'

export interface Mount {
  readonly path: string
  /** What it is, if it doesn't follow a pod to another node. */
  readonly passing: string | undefined
  readonly volume?: V1Volume | undefined
}

/** The kinds of volumes that outlive a pod and its node. */
export const NETWORK_SOURCES = [
  'awsElasticBlockStore',
  'gcePersistentDisk',
  'azureDisk',
  'azureFile',
  'nfs',
  'iscsi',
  'fc',
  'rbd',
  'cephfs',
] as const satisfies readonly (keyof V1Volume)[]

const ROOT: Mount = { path: '/', passing: "the container's own file system" }

/**
 * All that a container has mounted. A mount without a volume is that of a claim template.
 *
 * @param imageVolumes further mount points, which the pod doesn't list
 * @param real follows the symbolic links in a path
 */
export function mountsOf(
  { volumeMounts = [] }: V1Container,
  volumes: readonly V1Volume[] = [],
  imageVolumes: readonly string[] = [],
  real = (path: string): string => posix.resolve('/', path),
): Mount[] {
  return [
    ...volumeMounts.map(({ name, mountPath, readOnly }) => {
      const volume = volumes.find((one) => one.name === name)
      const passing = readOnly ? `the read-only volume ${name}` : volume && passingVolume(volume)
      // No API server has checked the objects of a file.
      return { path: real([mountPath].join()), passing, volume }
    }),
    ROOT,
    ...imageVolumes.map((path) => ({ path, passing: 'a volume of the image' })),
  ]
}

/** The mount that holds a directory: the deepest one, and among equals the first. */
export function mountAt(mounts: readonly Mount[], directory: string): Mount {
  const deepestFirst = mounts.toSorted((a, b) => b.path.length - a.path.length)
  return deepestFirst.find(({ path }) => isInside(directory, path)) ?? ROOT
}

export function isInside(path: string, folder: string): boolean {
  return posix.join(path, '/').startsWith(posix.join(folder, '/'))
}

function passingVolume(volume: V1Volume): string | undefined {
  if (volume.persistentVolumeClaim || NETWORK_SOURCES.some((kind) => volume[kind])) return undefined
  // Kubernetes makes an emptyDir of a volume without a source.
  const [kind = 'emptyDir'] =
    Object.entries(volume).find(([key, value]) => key !== 'name' && value) ?? []
  return `the ${kind} volume ${volume.name}`
}
