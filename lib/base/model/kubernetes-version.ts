/** 36 for `v1.36.3-eks-1a2b3c4`; NaN if the text is no version. */
export function minorVersion(version: string): number {
  return Number(/^v?1\.(\d+)/.exec(version)?.[1])
}

/** Whether pods have to read their node to learn their zone. Since 1.35, they get a label. */
export function lacksPodZoneLabels(version: string): boolean {
  return minorVersion(version) < 35
}
