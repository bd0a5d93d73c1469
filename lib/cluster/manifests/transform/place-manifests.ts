import { refuseArchives } from '../adapt/live-data.ts'
import { refuseOutsideReferences } from '../adapt/outside-references.ts'
import { isolationPolicy } from '../isolation-policy.ts'
import { manifestsInScope } from './in-scope.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { manifestsWithPulls } from './pulls.ts'
import { retarget } from './transforms.ts'
import {
  DATABASE_ROLE,
  NAMESPACE_LABEL,
  ROLE_LABEL,
  RUN_LABEL,
} from '../../../base/model/run-label.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import { labelSamples } from './label-samples.ts'

/** Name of the policy that separates the manifests' pods from all other pods. */
const ISOLATION_POLICY = 'zonefall-isolation'

/**
 * Prepares manifests for a run. They get the run's namespace and labels, and a NetworkPolicy that
 * keeps their pods away from databases of others. Their pods stay on the nodes in scope.
 */
export function placeManifests(
  objects: readonly ManifestObject[],
  {
    kind,
    namespace,
    pulls,
    ownPods,
    scope,
  }: Partial<Pick<TargetDescription, 'kind'>> &
    Pick<TargetDescription, 'namespace' | 'pulls' | 'ownPods' | 'scope'>,
  runId: string,
): readonly ManifestObject[] {
  refuseArchives(objects)
  if (objects.length === 0) return []
  const labels = { [RUN_LABEL]: runId, [NAMESPACE_LABEL]: namespace }
  const podLabels = { [ROLE_LABEL]: DATABASE_ROLE }
  const placed = retarget(pulls ? manifestsWithPulls(objects, pulls) : objects, {
    namespace,
    suffix: suffixOf(namespace, runId),
    labels,
    podLabels,
    isLab: kind === 'lab',
  })
  refuseOutsideReferences(placed, namespace)
  const pods = { ...labels, ...podLabels }
  const policy = isolationPolicy(ISOLATION_POLICY, { namespace, labels, pods })
  return [
    { object: policy, origin: 'zonefall' },
    ...manifestsInScope(labelSamples(placed, ownPods), scope),
  ]
}

/**
 * Suffix for names of objects without a namespace: for the run, and for the file if it has its own
 * namespace.
 */
function suffixOf(namespace: string, runId: string): string {
  const run = runId.slice(-4)
  const at = namespace.lastIndexOf(run)
  return `-${at === -1 ? run : namespace.slice(at)}`
}
