import type { KubernetesObject } from '@kubernetes/client-node'

/** One object of a manifest and its place in the file. */
export interface ManifestObject {
  readonly object: KubernetesObject & { readonly metadata: { readonly name: string } }
  /** `file.yaml:12` */
  readonly origin: string
}
