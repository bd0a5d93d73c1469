import type { V1StatefulSetSpec } from '@kubernetes/client-node'
import { parseQuantity } from './quantity.ts'

/** Words in a volume's name or path that say that the rows are elsewhere. */
const NOT_FOR_ROWS = /(?<![a-z])((bin|commit|relay|redo)?logs?|(pg_?)?wal|backups?|tmp)$/i

/** The size in bytes of a server's largest volume that may hold its rows; 0 without volumes. */
export function dataVolumeBytes({
  template,
  volumeClaimTemplates = [],
}: Partial<V1StatefulSetSpec>): number {
  const mounts = (template?.spec?.containers ?? []).flatMap((one) => one.volumeMounts ?? [])
  const volumes = volumeClaimTemplates.map(({ metadata, spec }) => {
    const name = metadata?.name ?? ''
    const paths = mounts.filter((one) => one.name === name).map((one) => one.mountPath)
    const isForOthers = (path: string): boolean =>
      path.split('/').some((folder) => NOT_FOR_ROWS.test(folder))
    return {
      bytes: parseQuantity(spec?.resources?.requests?.['storage'] ?? 0) ?? 0,
      mayHoldRows: !NOT_FOR_ROWS.test(name) && !(paths.length > 0 && paths.every(isForOthers)),
    }
  })
  const likely = volumes.filter(({ mayHoldRows }) => mayHoldRows)
  return Math.max(0, ...(likely.length > 0 ? likely : volumes).map(({ bytes }) => bytes))
}
