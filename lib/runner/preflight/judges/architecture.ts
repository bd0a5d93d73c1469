import type { V1Node, V1PodSpec } from '@kubernetes/client-node'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { isPodSpec, mapObjects } from '../../../cluster/manifests/transform/map-objects.ts'
import { isSelected } from '../../../cluster/kube/volume-affinity.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { fullImageName } from '../../../base/std/image-name.ts'

const ARCH_LABEL = 'kubernetes.io/arch'

/** Images of the tutorials that are known to exist only for amd64. */
const ONLY_AMD64 =
  /^(docker\.io\/library\/mysql:5\b|gcr\.io\/google[-_]samples\/(xtrabackup:1\.0|cassandra:v1[0-3])$)/

/** Refuses pods that may land on a node whose processor can't run their images. */
export function judgeArchitecture(
  manifests: readonly ManifestObject[],
  nodes: readonly V1Node[],
): Refusal[] {
  const specs: V1PodSpec[] = []
  mapObjects(manifests, (item) => {
    if (isPodSpec(item)) specs.push(item)
    return item
  })
  const others = notAmd64(nodes)
  const images = specs
    .filter((spec) => others.some((node) => isSelected(node, { spec })))
    .flatMap(({ initContainers = [], containers }) => initContainers.concat(containers))
    .flatMap(({ image = '' }) => (ONLY_AMD64.test(fullImageName(image)) ? image : []))
  if (images.length === 0) return []
  return [
    {
      check: 'architecture',
      text: `These images exist only for amd64: ${[...new Set(images)].join(', ')}. They can't run on ${inWords(others)}.`,
      todo: `Use newer images, give the pods the nodeSelector ${ARCH_LABEL}: amd64, or choose other nodes with --node-groups.`,
    },
  ]
}

export function architectureNotes(nodes: readonly V1Node[]): string[] {
  const others = notAmd64(nodes)
  if (others.length === 0) return []
  return [`Not checked: whether your own images exist for the processors of ${inWords(others)}.`]
}

function notAmd64(nodes: readonly V1Node[]): V1Node[] {
  return nodes.filter(({ metadata }) => (metadata?.labels?.[ARCH_LABEL] ?? 'amd64') !== 'amd64')
}

function inWords(nodes: readonly V1Node[]): string {
  return nodes
    .map(({ metadata }) => `${metadata?.name} (${metadata?.labels?.[ARCH_LABEL]})`)
    .join(', ')
}
