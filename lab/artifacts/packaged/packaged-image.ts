import type { ImageConfig } from '../oci-layout.ts'

/** An image that the lab builds on request from packages, to stand in for a public one. */
export interface PackagedImage {
  /** The word for `lab up --images`. */
  readonly name: string
  /** The public names, with host and tag. Manifests that have one of them ask for the build. */
  readonly names: readonly string[]
  /** What stands behind the names, as a phrase for reports. */
  readonly standsBehind: string
  /** Packages to install beside the essential ones, which are what `debian:slim` has. */
  readonly debian?: readonly string[]
  /** Packages of conda-forge, as `name=version`, and the programs to keep and to put on PATH. */
  readonly conda?: { readonly packages: readonly string[]; readonly programs: readonly string[] }
  /** A folder below `lab/artifacts/images/` with npm's lock file, and the programs to put on PATH. */
  readonly npm?: { readonly folder: string; readonly programs: readonly string[] }
  /** The account of the public image. Any user may write to its home, since root owns all files. */
  readonly account?: {
    readonly name: string
    readonly uid: number
    readonly gid: number
    readonly home: string
  }
  /** Files to copy: from a path below `lab/artifacts/images/`, to a path from the image's root. */
  readonly files?: Readonly<Record<string, string>>
  /** Shell commands that run last, inside the image. */
  readonly commands?: readonly string[]
  readonly config: ImageConfig
}
