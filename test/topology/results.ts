import { globSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { ManifestObject } from '../../lib/cluster/manifests/manifest-object.ts'
import { readObjects } from '../../lib/cluster/manifests/manifests.ts'
import { evidentFailure } from '../../lib/discovery/recognition/evident-failure.ts'
import { inventoryOf } from '../../lib/discovery/recognition/inventory.ts'
import { recognize, setupFor, workloadOf } from '../../lib/discovery/recognition/recognize.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { assessCluster } from '../../lib/discovery/survey/assess.ts'
import { viewOfObjects } from '../../lib/discovery/topology/view-of-objects.ts'

/** The folders of all databases that zonefall ships. */
export const SHIPPED: readonly string[] = [
  ...new Set(
    globSync('manifests/{*,verdicts/*}/*.yaml', { cwd: INSTALL_ROOT }).map((file) => dirname(file)),
  ),
]
  .filter((folder) => folder !== 'manifests/access')
  .toSorted()

export function readShipped(folder: string): Promise<ManifestObject[]> {
  return readObjects(join(INSTALL_ROOT, folder))
}

/** The `databases` of `survey --json`, without their sentences. `plan --json` has the same risks. */
export function surveyLines(objects: readonly ManifestObject[]): string[] {
  return assessCluster(viewOfObjects(objects).view).flatMap((one) => [
    `survey: ${one.kind} ${one.name} is ${one.system}, ${one.result}${one.doubt === null ? '' : ', with a doubt'}`,
    `  pods by zone: ${Object.values(one.podsByZone).join(' ')}; zones that take the quorum: ${one.quorumLostWith.length}`,
    ...one.risks.map(({ severity, id, effect, object }) =>
      ['  risk:', severity, id, effect, object].filter(Boolean).join(' '),
    ),
  ])
}

/** What `plan` and `run` take the manifests for. */
export function planLines(objects: readonly ManifestObject[]): string[] {
  const inventory = inventoryOf(objects)
  const facts = recognize(inventory)
  const { owner, sets, container, port, services } = workloadOf(inventory, facts)
  const pods = sets.map(({ statefulSet, replicas }) => `${statefulSet} × ${replicas}`)
  const addresses = services.map(({ name }) => name).toSorted()
  return [
    `plan: ${facts.name} as ${setupFor(objects, facts)}, ${evidentFailure(inventory, facts)?.cause.id ?? 'needs a run'}`,
    `  ${owner} ${pods.join(', ')}; container ${container}:${port}; Services: ${addresses.join(' ') || 'none'}`,
  ]
}
