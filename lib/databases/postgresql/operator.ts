import type { V1Deployment, V1Pod } from '@kubernetes/client-node'
import { fileStem } from '../../engine/collect.ts'
import { applyObjects } from '../../kube/apply.ts'
import { type Cluster, orAbsent } from '../../kube/cluster.ts'
import { isPodReady } from '../../kube/pod-state.ts'
import { zoneOfNode } from '../../kube/volume-affinity.ts'
import { InconclusiveError } from '../../model/errors.ts'
import type { ScenarioContext } from '../../scenario/context.ts'
import { inTime, poll, until } from '../../std/poll.ts'

/** The label of CloudNativePG's own pods, and the Lease of the one that works. */
const LABELS = { 'app.kubernetes.io/name': 'cloudnative-pg' }
const SELECTOR = 'app.kubernetes.io/name=cloudnative-pg'
const LEADER_LEASE = 'db9c8771.cnpg.io'

const ON_LAB = { namespace: 'cnpg-system', name: 'cnpg-controller-manager' }
const STANDBY = { ...ON_LAB, name: 'cnpg-standby' }

/** The zones that have one of the operator's pods. */
export async function operatorZones(
  cluster: Cluster,
  counts: (pod: V1Pod) => boolean = () => true,
): Promise<string[]> {
  const { items } = await cluster.core.listPodForAllNamespaces({ labelSelector: SELECTOR })
  // The operator gives its label also to some of the pods that it makes.
  const own = items.filter((pod) => !pod.metadata?.labels?.['cnpg.io/cluster'] && counts(pod))
  const { items: nodes } = await cluster.core.listNode()
  const used = nodes.filter(({ metadata }) => own.some((p) => p.spec?.nodeName === metadata?.name))
  return [...new Set(used.flatMap((node) => zoneOfNode(node) ?? []))]
}

/**
 * The zone of the operator that does the work. Others may stand by.
 *
 * @throws InconclusiveError if it can't be found
 */
export async function zoneOfOperator(cluster: Cluster): Promise<string> {
  const found = await inTime(
    poll({ what: 'the leader of the operator', budget: 'stateVisible' }, async () => {
      const { items: leases } = await cluster.coordination.listLeaseForAllNamespaces({
        fieldSelector: `metadata.name=${LEADER_LEASE}`,
      })
      // The holder is the pod's name and a random part.
      const [zone] = await operatorZones(cluster, ({ metadata }) =>
        leases.some(({ spec }) => spec?.holderIdentity?.startsWith(`${metadata?.name}_`)),
      )
      return zone === undefined ? { done: false, seen: 'none' } : { done: true, value: zone }
    }),
  )
  if (found !== undefined) return found
  throw new InconclusiveError('No pod of CloudNativePG has the Lease of the leader.', {
    hint: `kubectl get pods -A -l ${SELECTOR} shows the operator’s pods.`,
  })
}

/**
 * The lab's operator isn't the user's, so its loss must not decide the answer. This gives it a second
 * pod in another zone, which goes with the database. On other targets it does nothing.
 */
export async function addLabStandby(context: ScenarioContext): Promise<void> {
  const { cluster, journal, target, timeline } = context.run
  const isSpread = async (): Promise<boolean> =>
    (await operatorZones(cluster, isPodReady)).length > 1
  if (target.kind !== 'lab' || (await isSpread())) return
  const scenario = fileStem((await context.deployment()).madeBy)
  await timeline.span('step', { text: "run the lab's operator in two zones" }, async () => {
    if (!(await orAbsent(cluster.apps.readNamespacedDeployment(STANDBY)))) {
      const object = {
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        // Not the operator's label: the operator looks for the one Deployment that has it.
        metadata: { ...STANDBY, labels: context.faultContext.labels },
        spec: standbySpec(await cluster.apps.readNamespacedDeployment(ON_LAB)),
      }
      const options = { namespace: STANDBY.namespace, scope: 'file', scenario } as const
      await applyObjects(cluster, journal, [{ object, origin: 'the lab' }], options)
    }
    await until(
      { what: "the lab's operator to be Ready in two zones", budget: 'podReady' },
      async () => (await isSpread()) || 'fewer zones',
    )
  })
}

/** Takes back `addLabStandby`, for scenarios that are about the place of the only operator. */
export async function removeLabStandby(context: ScenarioContext): Promise<void> {
  const { apps } = context.run.cluster
  const isGone = async (): Promise<boolean> =>
    (await orAbsent(apps.readNamespacedDeployment(STANDBY))) === undefined
  if (context.run.target.kind !== 'lab' || (await isGone())) return
  await context.change(`delete Deployment ${STANDBY.name}`, () =>
    orAbsent(apps.deleteNamespacedDeployment({ ...STANDBY, propagationPolicy: 'Foreground' })),
  )
  await until(
    { what: `${STANDBY.name} to be gone`, budget: 'podReady' },
    async () => (await isGone()) || 'still there',
  )
}

function standbySpec({ spec }: V1Deployment): object {
  const labels = { ...LABELS, 'app.kubernetes.io/instance': STANDBY.name }
  const apart = {
    topologyKey: 'topology.kubernetes.io/zone',
    labelSelector: { matchLabels: LABELS },
  }
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } }
  return {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: Object.assign({}, spec?.template.spec, { affinity }) },
  }
}
