import { accessOf, type Settings } from '../../runner/config/settings.ts'
import { findNeeded } from '../../runner/preflight/secrets/find-secrets.ts'
import { neededObjects } from '../../runner/preflight/secrets/needed-secrets.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { setupInventory } from '../../runner/project/setup-manifests.ts'
import { Cluster, explainApiError } from '../../cluster/kube/client/cluster.ts'
import { EXISTING_SETUP } from '../../base/model/existing-database.ts'
import { gatherManifests } from '../gather-manifests.ts'
import type { Finding } from './finding.ts'

/**
 * Whether the Secrets exist that the databases in the settings need. Empty if they need none.
 *
 * @param namespace that a run is to use; undefined: it makes one, and copies them
 */
export async function checkSecrets(
  { kubeconfig, context }: { readonly kubeconfig: string; readonly context: string },
  namespace: string | undefined,
  settings: Settings,
): Promise<Finding[]> {
  const access = accessOf(settings)
  const cluster = await Cluster.connect({ kubeconfig, context })
  const findings: Finding[] = []
  for (const [setup, database] of Object.entries(settings.databases ?? {})) {
    if (setup === EXISTING_SETUP || database.existing !== undefined) continue
    const paths = database.manifests === undefined ? {} : { [setup]: database.manifests }
    try {
      const given = await gatherManifests(paths, namespace ? { namespace } : {}, settings.databases)
      const { objects, operator } = await setupInventory(setup, given)
      const needed = neededObjects(objects, access[setup], operator)
      if (needed.length === 0) continue
      const found = await findNeeded(cluster, namespace ?? CONSENT.namespace, needed)
      const names = needed.map(({ name }) => name).join(', ')
      findings.push(
        ...found.problems.map((problem): Finding => ({
          check: `Secrets of ${setup}`,
          state: 'problem',
          ...problem,
        })),
        ...(found.problems.length === 0
          ? [{ check: `Secrets of ${setup}`, state: 'ok', text: names } as const]
          : []),
      )
    } catch (error) {
      findings.push({
        check: `Secrets of ${setup}`,
        state: 'problem',
        text: explainApiError(error),
        todo: `Look at databases.${setup} in zonefall.config.ts.`,
      })
    }
  }
  return findings
}
