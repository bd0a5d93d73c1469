import { PatchStrategy, setHeaderOptions, type V1NetworkPolicy } from '@kubernetes/client-node'
import { type CreatedObject, createdPathOf } from '../../../base/model/custom-fault.ts'
import { PreflightError, UnmetNeedError } from '../../../base/model/errors.ts'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import type { ChangeLog } from '../../../cluster/kube/changes.ts'
import { explainApiError, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { adaptForTest } from '../../../cluster/manifests/adapt/for-test.ts'
import { applyObjects } from '../../../cluster/manifests/apply.ts'
import { placeManifests } from '../../../cluster/manifests/transform/place-manifests.ts'
import type { Run } from '../../run/run.ts'
import type { ScenarioContext } from '../context.ts'
import type { OwnChange } from './own-change.ts'

/** These policies let everybody reach the database's pods. */
const ISOLATION = new Set(['zonefall-isolation', 'zonefall-operator-isolation'])

/**
 * Plans an object of a custom fault. It is placed in the run's namespace like the setup's manifests.
 *
 * @throws PreflightError if it is invalid, or could reach beyond the test
 * @throws UnmetNeedError if the cluster lacks its kind, or the namespace may hold pods of others
 */
export async function planObject(
  context: ScenarioContext,
  given: CreatedObject,
): Promise<OwnChange> {
  await context.deploymentToAlter()
  const { run } = context.state
  const { cluster, journal, target } = run
  const { namespace } = target
  const { apiVersion, kind, metadata } = given
  const subject = createdPathOf(given)
  const refuse = (why: string): never => {
    throw new PreflightError(`A fault can't create ${subject}. ${why}`)
  }
  await requireOwnNamespace(run)
  if (!(await cluster.objects.knows(apiVersion, kind))) {
    throw new UnmetNeedError(`needs the kind ${kind} of ${apiVersion}`)
  }
  const { objects, changes } = adaptForTest([{ object: given, origin: subject }])
  const placed = placeManifests(objects, target, run.id).find(({ origin }) => origin === subject)
  if (!placed || changes.length > 0) return refuse(changes.join(' '))
  const tried = await cluster.objects
    .create(structuredClone(placed.object), undefined, 'All')
    .catch((error: unknown) => refuse(explainApiError(error)))
  if (tried.metadata.namespace !== namespace) refuse('Its kind applies to the whole cluster.')
  const header = { apiVersion, kind, metadata: { namespace, name: metadata.name } }
  const opening = kind === 'NetworkPolicy' ? await openingPolicies(run) : []
  return {
    subject,
    action: `create ${subject}`,
    make: async () => {
      const ids: string[] = []
      const log: ChangeLog = {
        change: async (what, work) => {
          const made = await journal.change(what, work)
          ids.push(made.id)
          return made
        },
        undone: (id) => journal.undone(id),
        pending: () => journal.pending(),
      }
      await applyObjects(cluster, log, [placed], { namespace, scope: 'scenario' })
      await setIngress(run, opening, { policyTypes: ['Egress'], ingress: null })
      return ids
    },
    settled: () => Promise.resolve(),
    lasts: async () => (await orAbsent(cluster.objects.read(header))) !== undefined,
    revert: () => setIngress(run, opening, { policyTypes: ['Ingress', 'Egress'], ingress: [{}] }),
  }
}

/** A quota or a policy would also hit the pods that others keep in the namespace. */
async function requireOwnNamespace({ cluster, target, id }: Run): Promise<void> {
  if (target.kind === 'lab') return
  const found = await cluster.core.readNamespace({ name: target.namespace }).catch(() => undefined)
  if (found?.metadata?.labels?.[RUN_LABEL] === id) return
  throw new UnmetNeedError('needs a namespace that the run has created itself')
}

/** Policies add up, so a fault's policy would deny nothing while these allow all ingress. */
async function openingPolicies({ cluster, target }: Run): Promise<V1NetworkPolicy[]> {
  const { items } = await cluster.networking.listNamespacedNetworkPolicy({
    namespace: target.namespace,
  })
  return items.filter(({ metadata, spec }) => ISOLATION.has(metadata?.name ?? '') && spec?.ingress)
}

async function setIngress(
  { cluster, journal }: Run,
  policies: readonly V1NetworkPolicy[],
  spec: object,
): Promise<void> {
  for (const { metadata: { namespace = '', name = '' } = {} } of policies) {
    const action = `change the ingress of NetworkPolicy ${name}`
    await journal.change({ action, undo: { kind: 'none' } }, () =>
      cluster.networking.patchNamespacedNetworkPolicy(
        { namespace, name, body: { spec } },
        setHeaderOptions('Content-Type', PatchStrategy.MergePatch),
      ),
    )
  }
}
