import type { V1Pod, V1Service } from '@kubernetes/client-node'
import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { ISOLATION_PROBE } from '../../../base/model/run-label.ts'
import type { FaultName } from '../../../base/model/scenario.ts'
import { AUTO_NAMESPACE, type TargetDescription } from '../../../base/model/target.ts'
import { ownFile } from '../../../base/std/installation.ts'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { diallerSpec } from '../../../cluster/manifests/isolation-probe.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { ownPod } from '../../../cluster/manifests/own-pod.ts'
import { DRY_RUN_LABELS, tryPod } from '../../../cluster/manifests/try-pod.ts'
import { isSubset } from '../../../cluster/manifests/workload/selectors.ts'
import { canaryPod } from '../../../faults/canary.ts'
import { faultNamed } from '../../../faults/index.ts'
import { witnessPod } from '../../../faults/witnesses.ts'
import { agentPod } from '../../../traffic/agent/remote/agent-pod.ts'
import { loginMount } from '../../../traffic/driver/login/login-files.ts'

interface PlannedWork {
  readonly faults: readonly FaultName[]
  readonly existing: readonly ExistingDatabase[]
  readonly manifests: readonly ManifestObject[]
}

type PlannedPod = readonly [purpose: string, namespace: string, pod: V1Pod]

/**
 * Tries each kind of unprivileged pod that the run would make itself. A ban on the privileged ones
 * refuses no run, but rules their faults out.
 */
export async function judgeOwnPods(
  cluster: Cluster,
  target: TargetDescription,
  work: PlannedWork,
): Promise<Refusal[]> {
  const refusals = await judgeLabels(cluster, target, work)
  for (const [purpose, home, pod] of plannedPods(target, work)) {
    const refusal = await tryPod(cluster, home, pod)
    if (!refusal) continue
    const standIn = refusal.namespace === home ? '' : ", which stands in for the run's new one,"
    refusals.push({
      check: 'admission',
      text: `The namespace ${refusal.namespace}${standIn} would refuse zonefall's ${purpose} pod: ${refusal.why}.`,
      todo: `Meet the rule with the settings "images" and "pods" (${ownFile('docs/guides/your-eks-cluster.md')}), or name an exempt namespace with --namespace.`,
    })
  }
  return refusals
}

function plannedPods(target: TargetDescription, { faults, existing }: PlannedWork): PlannedPod[] {
  const { namespace, capabilities } = target
  const [zone] = target.zones
  const nodeName = zone?.nodes[0]?.name
  if (!zone || nodeName === undefined) return []
  const context = { ...target, labels: DRY_RUN_LABELS }
  const client = (access: ExistingDatabase['access']): V1Pod =>
    agentPod({
      ...target,
      name: 'zonefall-agent-dry-run',
      configMap: 'zonefall-agent',
      zone,
      nodes: [],
      labels: { ...access.clientLabels, ...DRY_RUN_LABELS },
      login: loginMount(access).sources,
    })
  const planned = existing.map(({ pods, access }): PlannedPod => [
    'client',
    pods.namespace,
    client(access),
  ])
  if (existing.length === 0) {
    const metadata = { name: ISOLATION_PROBE, labels: DRY_RUN_LABELS }
    const probe = ownPod(metadata, diallerSpec(nodeName, []), target)
    planned.push(['client', namespace, client({})], ['network probe', namespace, probe])
  }
  const made = new Set(
    faults.flatMap((fault) => faultNamed(fault, capabilities.includes('nacl')).calls.flat()),
  )
  if (made.has('zonefall-canary-*')) {
    planned.push(['canary', namespace, canaryPod('zonefall-canary-dry-run', zone.name, context)])
  }
  if (made.has('zonefall-witness-*') && capabilities.includes('outage')) {
    planned.push([
      'witness',
      namespace,
      witnessPod('zonefall-witness-dry-run', { nodeName }, context),
    ])
  }
  return planned
}

/** `judgeClients` does the same in the namespace of a running database. */
async function judgeLabels(
  { core }: Cluster,
  { namespace, ownPods }: TargetDescription,
  { manifests }: PlannedWork,
): Promise<Refusal[]> {
  const labels = ownPods?.labels
  if (!labels) return []
  const services: V1Service[] = [
    ...manifests.flatMap(({ object }) => (object.kind === 'Service' ? object : [])),
    ...(namespace === AUTO_NAMESPACE
      ? []
      : (await core.listNamespacedService({ namespace })).items),
  ]
  return services
    .filter(
      ({ spec: { selector = {} } = {} }) =>
        Object.keys(selector).length > 0 && isSubset(selector, labels),
    )
    .map(({ metadata }) => ({
      check: 'clients',
      text: `The Service ${metadata?.name} would send its traffic to zonefall's pods, because it selects their pods.labels.`,
      todo: 'Give these labels values that no Service selects.',
    }))
}
