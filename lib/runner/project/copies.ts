import { type CopyFacts, copyFactsSchema, type CopyRecord } from '../../base/model/copy.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { COPY_CONFIG_MAP, copyIn } from '../../cluster/manifests/copy-record.ts'
import { readManifests } from './manifests.ts'

/**
 * The options of a run whose manifests are copies of running databases. Its files run one after
 * another, because each copy moves the lab's DNS.
 *
 * @throws PreflightError on any target but the lab
 */
export async function copyOptions(
  manifests: Readonly<Record<string, string>>,
  target: string,
): Promise<{ copies?: Record<string, CopyFacts>; parallel?: 1 }> {
  const copies: Record<string, CopyFacts> = {}
  for (const [setup, path] of Object.entries(manifests)) {
    const copy = copyIn(await readManifests(path))
    if (!copy) continue
    if (target !== 'lab') {
      throw new PreflightError(
        `The manifests are a copy of ${copy.database}, and a copy runs only on the lab.`,
        {
          hint: `Use --target lab. Without the ConfigMap ${COPY_CONFIG_MAP}, they run anywhere, but not in the original's zones.`,
        },
      )
    }
    copies[setup] = {
      ...copyFactsSchema.parse(copy),
      differences: [placementText(copy), ...copy.differences],
    }
  }
  return Object.keys(copies).length === 0 ? {} : { copies, parallel: 1 }
}

export function placementText({ workloads, dns }: CopyRecord): string {
  const counted = (zones: readonly string[]): string =>
    [...Map.groupBy(zones.toSorted(), (zone) => zone)]
      .map(([zone, { length }]) => `${length} in ${zone}`)
      .join(', ')
  const each = [
    ...workloads.map(({ name, pods }) => [name, pods.map(({ zone }) => zone)] as const),
    ['DNS', dns] as const,
  ]
    .filter(([, zones]) => zones.length > 0)
    .map(([name, zones]) => `${name} (${counted(zones)})`)
  return `The pods start in the zones of their originals: ${each.join('; ')}.`
}
