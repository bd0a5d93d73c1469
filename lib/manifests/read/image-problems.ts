import { ownFile } from '../../std/installation.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { imagesIn } from '../transform/pulls.ts'

const SCHEMA_1 = "Docker's old schema 1 format, which containerd 2 (as on EKS) can't pull"

/** Images of the Kubernetes tutorials, also on a mirror, with what is wrong with them. */
const OUTDATED: readonly (readonly [name: RegExp, problem: string])[] = [
  // kubernetes/website#47347
  [
    /(^|\/)gcr\.io\/google[-_]samples\/xtrabackup:1\.0(@|$)/,
    `has ${SCHEMA_1}. Use mysql:8.4 and its clone plugin, like ${ownFile('manifests/mysql')}.`,
  ],
  // Both are older than schema 2 in Google's registry.
  [
    /(^|\/)gcr\.io\/google[-_]samples\/cassandra:v1[12](@|$)/,
    `probably has ${SCHEMA_1}. Use the official cassandra image, like ${ownFile('manifests/cassandra')}.`,
  ],
]

/** A warning for each image in the manifests that today's nodes can't pull. */
export function imageWarnings(objects: readonly ManifestObject[]): string[] {
  return imagesIn(objects).flatMap((image) =>
    OUTDATED.filter(([name]) => name.test(image)).map(
      ([, problem]) => `the image ${image} ${problem}`,
    ),
  )
}

/** The words of containerd 2.0, and of 2.1 and later. */
const IS_SCHEMA_1 = /Pulling Schema 1 images|manifest\.v1\+prettyjws\W* is no longer supported/

/** The kubelet's words when the registry has answered that it has no such image. */
const IS_MISSING = /code = NotFound\b/

/** Whether the kubelet's message says that another try to pull an image will fail, too. */
export function isPullHopeless(message: string): boolean {
  return IS_SCHEMA_1.test(message) || IS_MISSING.test(message)
}

/** The cause of a failed pull and what to do, if the kubelet's message doesn't make that clear. */
export function explainPull(image: string, message: string): string | undefined {
  if (IS_SCHEMA_1.test(message)) {
    return `The image ${image} has ${SCHEMA_1}. Use a newer image, or convert it: skopeo copy --format v2s2.`
  }
  // bitnami/charts#36530
  const name = /(?:^|\/)bitnami\/([^/]+)$/.exec(image)?.[1]
  if (name === undefined || !IS_MISSING.test(message)) return undefined
  return `Bitnami has moved its images with a version: try docker.io/bitnamilegacy/${name}, which gets no updates.`
}
