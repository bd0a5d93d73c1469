import type { V1Pod } from '@kubernetes/client-node'
import { InconclusiveError, UnmetNeedError } from '../../../base/model/errors.ts'
import { listOf } from '../../../base/std/list-of.ts'
import { pollOrLast, until, WaitTimeoutError } from '../../../base/std/poll.ts'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { claimsOf, isPodReady } from '../../../cluster/kube/pod-state.ts'
import { deletePod } from '../../../faults/delete-pod.ts'
import { whyNotEmptied } from '../../../faults/discard-claims.ts'
import type { StuckPod, TrialPlan } from '../../../verdict/trial/record.ts'
import type { ScenarioContext } from '../context.ts'
import { describePod } from '../deployment/describe-pod.ts'
import { causeFault } from '../faults/cause-fault.ts'
import { refuseUndeclared } from '../faults/declared-faults.ts'
import { relatedPods, relatedProxies } from './related-pods.ts'
import type { SecondFailure } from './run-trial.ts'
import { displacedBetween } from './survivors.ts'
import type { TestedDatabase } from './tested-database.ts'

interface Site {
  readonly context: ScenarioContext
  readonly database: TestedDatabase
  readonly plan: TrialPlan
  readonly lostNodes: readonly string[]
  readonly story: (text: string) => void
}

/**
 * Call it before the outage. It returns the function that causes the plan's second failure.
 *
 * @throws UnmetNeedError if that is impossible for this deployment
 */
export async function prepareSecondFailure(site: Site): Promise<() => Promise<SecondFailure>> {
  const { context, plan } = site
  refuseUndeclared(context, 'delete-pod')
  const members = await (await context.deploymentToAlter()).members()
  if (plan.secondFailure === 'restart') {
    // By default, a StatefulSet creates a pod only while all earlier ones are Ready.
    const last = members.findLast(({ zone }) => zone !== plan.zone)
    if (!last) throw new UnmetNeedError(`needs a server outside ${plan.zone}`)
    return () => restart(site, last.pod)
  }
  const related = await relatedPods(context)
  const pods = (await listPods(context)).filter(
    (pod) =>
      isLost(pod, site) &&
      (members.some((member) => member.pod === nameOf(pod)) ||
        (related.includes(nameOf(pod)) && ownerKind(pod) === 'StatefulSet')),
  )
  if (pods.length === 0) throw new UnmetNeedError(`needs a server in ${plan.zone}`)
  const [obstacle] = pods.flatMap((pod) => whyNotEmptied(pod) ?? [])
  if (obstacle) throw new UnmetNeedError(`needs disks that it can replace, but ${obstacle}`)
  return () => emptyDisks(site, pods)
}

async function restart(site: Site, server: string): Promise<SecondFailure> {
  const { context, database, plan, story } = site
  const answers = async (): Promise<boolean> =>
    (await database.answeringServers?.(context, plan.zone))?.includes(server) ?? true
  const survivors = async (): Promise<V1Pod[]> =>
    (await listPods(context)).filter((pod) => !isLost(pod, site))
  const findReady = (pods: readonly V1Pod[], names: readonly string[]): V1Pod | undefined =>
    pods.find((pod) => names.includes(nameOf(pod)) && isPodReady(pod))
  const isServing = await pollOrLast(
    { what: `${server} to serve`, budget: 'stateVisible', intervalMs: 2000 },
    async () => findReady(await survivors(), [server]) !== undefined && answers(),
    Boolean,
  )
  if (!isServing) throw new InconclusiveError(`${server} did not serve even before its restart.`)
  const before = await survivors()
  const proxies = (await relatedProxies(context)).flatMap((names) => findReady(before, names) ?? [])
  const pods = [...new Set([server, ...proxies.map(nameOf)])]
  story(`Restarting ${listOf(pods)}, while ${plan.zone} stays away.`)
  for (const pod of pods.toReversed()) {
    await causeFault(context, deletePod, `pod/${pod}`, () => Promise.resolve({ pod }))
  }
  return {
    pods,
    stuck: async () => {
      const stuck = notReplaced(pods, before, await survivors())
      if (stuck.some(({ pod }) => pod === server) || (await answers())) return stuck
      return [{ pod: server, state: 'It is Ready, but its server does not answer' }, ...stuck]
    },
  }
}

/** Those of the deleted pods whose workload has fewer Ready pods than before. */
export function notReplaced(
  deleted: readonly string[],
  before: readonly V1Pod[],
  now: readonly V1Pod[],
): StuckPod[] {
  return displacedBetween(before, now, []).flatMap(({ pod, isReplaced }): StuckPod[] => {
    if (!deleted.includes(pod)) return []
    const successor = now.find((one) => nameOf(one) === pod)
    if (successor) {
      return isPodReady(successor)
        ? []
        : [{ pod, state: `It is not Ready (${describePod(successor)})` }]
    }
    if (before.some((one) => nameOf(one) === pod && ownerKind(one) === 'StatefulSet')) {
      return [{ pod, state: 'Its StatefulSet did not create it again', isUncreated: true }]
    }
    return isReplaced ? [] : [{ pod, state: 'No Ready pod took its place' }]
  })
}

/** The undo of the deployment also deletes the volumes that these claims leave behind. */
async function emptyDisks(
  { context, story }: Site,
  pods: readonly V1Pod[],
): Promise<SecondFailure> {
  const deployment = await context.ownDeployment()
  const { namespace } = deployment.workload
  const names = pods.map(nameOf)
  story(`Deleting the volumes of ${listOf(names)}.`)
  const listClaims = async (): Promise<{ name: string; uid: string }[]> => {
    const { items } = await context.run.cluster.core.listNamespacedPersistentVolumeClaim({
      namespace,
    })
    return items.map(({ metadata: { name = '', uid = '' } = {} }) => ({ name, uid }))
  }
  const mounted = new Set(pods.flatMap((pod) => claimsOf(pod)))
  const claims = (await listClaims()).filter(({ name }) => mounted.has(name))
  for (const { name } of claims) {
    await context.change(deployment, `delete claim ${name} and its volume`, ({ core }) =>
      orAbsent(core.deleteNamespacedPersistentVolumeClaim({ namespace, name })),
    )
  }
  // No kubelet is there to confirm a graceful deletion.
  for (const name of names) {
    await context.change(deployment, `delete pod ${name} by force`, ({ core }) =>
      orAbsent(core.deleteNamespacedPod({ namespace, name, gracePeriodSeconds: 0 })),
    )
  }
  try {
    await until({ what: 'the claims to be gone', budget: 'objectGone' }, async () => {
      const left = (await listClaims()).filter(({ uid }) => claims.some((old) => old.uid === uid))
      return left.length === 0 || left.map(({ name }) => name)
    })
  } catch (cause) {
    if (!(cause instanceof WaitTimeoutError)) throw cause
    throw new InconclusiveError(`The claims of ${listOf(names)} could not be deleted.`, { cause })
  }
  return { pods: names, stuck: () => Promise.resolve([]) }
}

/** Only the pods that the run has deployed, because its namespace may have others. */
async function listPods(context: ScenarioContext): Promise<V1Pod[]> {
  const { namespace, selector } = (await context.ownDeployment()).podSet
  const { core } = context.run.cluster
  return (await core.listNamespacedPod({ namespace, labelSelector: selector })).items
}

function isLost({ spec }: V1Pod, { lostNodes }: Site): boolean {
  return lostNodes.includes(spec?.nodeName ?? '')
}

function nameOf({ metadata }: V1Pod): string {
  return metadata?.name ?? ''
}

function ownerKind({ metadata }: V1Pod): string | undefined {
  return metadata?.ownerReferences?.find(({ controller }) => controller)?.kind
}
