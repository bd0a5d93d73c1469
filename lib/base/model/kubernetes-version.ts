/** 36 for `v1.36.3-eks-1a2b3c4`; NaN if the text is no version. */
export function minorVersion(version: string): number {
  return Number(/^v?1\.(\d+)/.exec(version)?.[1])
}

/** Whether pods have to read their node to learn their zone. Since 1.35, they get a label. */
export function lacksPodZoneLabels(version: string): boolean {
  return minorVersion(version) < 35
}

/** The versions that the lab can run, the oldest first. */
export const LAB_VERSIONS = ['1.31', '1.32', '1.33', '1.34', '1.36'] as const
export type LabVersion = (typeof LAB_VERSIONS)[number]
export const DEFAULT_VERSION = '1.36' satisfies LabVersion
/** The newest version that is downloaded. The default one has to be compiled. */
export const DOWNLOADED_VERSION = '1.34' satisfies LabVersion

/** The version that a new machine of an architecture has first. */
export function soonestOn({ lacks }: { readonly lacks: readonly string[] }): LabVersion {
  return lacks.includes(`kubernetes-${DOWNLOADED_VERSION}`) ? DEFAULT_VERSION : DOWNLOADED_VERSION
}

/** The lab's version for a cluster of this one: the same, or else the next newer. */
export function nearestLabVersion(version: string): LabVersion {
  return LAB_VERSIONS.find((one) => minorVersion(one) >= minorVersion(version)) ?? DEFAULT_VERSION
}

/** Says so if a copy would run on another version than its original. */
export function otherVersionNote(
  original: string,
  ofLab: string = DEFAULT_VERSION,
): string | undefined {
  const minor = minorVersion(original)
  if (minor === minorVersion(ofLab)) return undefined
  const nearest = nearestLabVersion(original)
  const advice =
    nearest === ofLab ? '--kubernetes offers no nearer version' : `Add --kubernetes ${nearest}`
  return `The original runs on Kubernetes ${original}, and its copy on ${ofLab}. ${advice}.`
}
