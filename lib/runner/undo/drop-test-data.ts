import type { V1Pod } from '@kubernetes/client-node'
import { AGENT_CONTAINER, type AgentPlace, agentPod } from '../../traffic/agent/remote/agent-pod.ts'
import { loginMount } from '../../traffic/driver/login/login-files.ts'
import { orAbsent } from '../../cluster/kube/client/cluster.ts'
import { takesRunPods } from '../../cluster/manifests/transform/in-scope.ts'
import { isNodeReady } from '../../cluster/kube/node-state.ts'
import { progressOf } from '../../cluster/kube/pod-progress.ts'
import { isPodReady } from '../../cluster/kube/pod-state.ts'
import { zoneOfNode } from '../../cluster/kube/volume-affinity.ts'
import { selectorText } from '../../cluster/manifests/workload/selectors.ts'
import { dataNameOf } from '../../base/model/data-name.ts'
import { CleanupError } from '../../base/model/errors.ts'
import type { Undo, UndoOf } from '../../base/model/journal.ts'
import { AGENT_ROLE, ROLE_LABEL, RUN_LABEL } from '../../base/model/run-label.ts'
import { randomLetters } from '../../base/std/ids.ts'
import { hideSecrets } from '../../base/std/known-secrets.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import { type UndoTools, untilGone } from './tools.ts'
import { existingPods } from '../../discovery/existing/existing-pods.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { exitCodeOf } from '../../cluster/kube/pod-state.ts'

type TestData = UndoOf<'drop-test-data'>
type Place = Pick<AgentPlace, 'zone' | 'nodes'>

const MAX_ATTEMPTS = 6

/**
 * Runs the driver's `tearDown` in a pod. The driver is in the cluster, so any machine can do this.
 * The name of the data comes from the run's id, and never from the journal.
 */
export async function dropTestData(undo: TestData, tools: UndoTools): Promise<void> {
  const { database, configMap: name, pods } = undo
  const { namespace } = pods
  const { core, context } = tools.cluster
  const data = `The test data ${dataNameOf(tools.runId)}`
  // The rights in a namespace go with it.
  if (!(await orAbsent(core.readNamespace({ name: namespace })))) return
  const driver = await orAbsent(core.readNamespacedConfigMap({ namespace, name }))
  if (driver?.metadata?.uid !== undo.configMapUid) {
    tools.tell(`${data} may still be in ${database}, because the ConfigMap ${name} was deleted.`)
    return
  }
  // The clients of a killed run still write, and would make the data again.
  await deleteAgents(namespace, tools)
  const problem = (await hasServers(undo, tools)) ? await tryZones(undo, tools) : 'it has no pod.'
  if (problem === undefined) return
  throw new CleanupError(
    `${data} is still in ${database}: ${hideSecrets(problem)} If you remove it yourself, or the database is gone, tell zonefall: kubectl --context ${shellWord(context)} -n ${namespace} delete configmap ${name}`,
  )
}

/** Whether an undo deletes the driver or a login, which this one needs. */
export function isNeededToDrop({ pods, configMap }: TestData, other: Undo): boolean {
  if (other.kind !== 'delete-object' || other.namespace !== pods.namespace) return false
  return other.objectKind === 'Secret' || other.name === configMap
}

/** Waits a while for all servers, because one that has just come back may still act as the primary. */
async function hasServers({ pods }: TestData, { cluster, signal }: UndoTools): Promise<boolean> {
  const servers = await pollOrLast(
    { what: 'the servers to be Ready', owner: 'undo', budget: 'podGone', intervalMs: 1000, signal },
    async () => (await existingPods(cluster, { pods, companions: [] })).map(isPodReady),
    (areReady) => areReady.every(Boolean),
  )
  return servers.length > 0
}

/** @returns the last problem; undefined once the data is dropped */
async function tryZones(undo: TestData, tools: UndoTools): Promise<string | undefined> {
  const { signal } = tools
  let attempts = 0
  const { problem } = await pollOrLast(
    { what: 'the test data to go', owner: 'undo', budget: 'podReady', intervalMs: 5000, signal },
    async () => {
      const places = await readyZones(tools)
      const place = places[attempts++ % places.length]
      return { problem: place ? await tearDownFrom(place, undo, tools) : 'no node is Ready.' }
    },
    (attempt) => attempt.problem === undefined || attempts >= MAX_ATTEMPTS,
  )
  return problem
}

async function readyZones({ cluster, scope }: UndoTools): Promise<Place[]> {
  const { items } = await cluster.core.listNode()
  const ready = items.filter((node) => isNodeReady(node) && takesRunPods(node, scope ?? {}))
  return [...Map.groupBy(ready, zoneOfNode)].flatMap(([name, nodes]) => {
    const names = nodes.map(({ metadata }) => ({ name: metadata?.name ?? '' }))
    return name === undefined ? [] : { zone: { name, nodes: names }, nodes }
  })
}

async function tearDownFrom(
  place: Place,
  undo: TestData,
  tools: UndoTools,
): Promise<string | undefined> {
  const { cluster, signal } = tools
  const { namespace } = undo.pods
  const name = `zonefall-agent-drop-${randomLetters(5)}`
  try {
    await cluster.core.createNamespacedPod({ namespace, body: dropPod(name, place, undo, tools) })
    const { exitCode, progress } = await pollOrLast(
      { what: `pod ${name} to end`, owner: 'undo', budget: 'podGone', signal },
      async () => {
        const pod = await cluster.core.readNamespacedPod({ namespace, name })
        const agent = pod.status?.containerStatuses?.find((one) => one.name === AGENT_CONTAINER)
        const end = agent?.state?.terminated
        return {
          exitCode: exitCodeOf(pod, AGENT_CONTAINER),
          progress: end?.message?.trim() ?? progressOf([pod], 1),
        }
      },
      (seen) => seen.exitCode !== undefined,
    )
    return exitCode === 0 ? undefined : progress.replace(/\.?$/, '.')
  } finally {
    await deleteAgents(namespace, tools)
  }
}

function dropPod(
  name: string,
  place: Place,
  undo: TestData,
  { runId, pulls, ownPods }: UndoTools,
): V1Pod {
  const pod = agentPod({
    name,
    ...place,
    configMap: undo.configMap,
    labels: { ...undo.access.clientLabels, [RUN_LABEL]: runId },
    pulls,
    ownPods,
    login: loginMount(undo.access).sources,
    args: ['tear-down', dataNameOf(runId), undo.connect],
  })
  const containers = (pod.spec?.containers ?? []).map((container) =>
    Object.assign(container, { terminationMessagePolicy: 'FallbackToLogsOnError' }),
  )
  return Object.assign(pod, {
    spec: Object.assign({}, pod.spec, { containers, restartPolicy: 'Never' }),
  })
}

function deleteAgents(namespace: string, { cluster, runId, signal }: UndoTools): Promise<void> {
  const labelSelector = selectorText({ [RUN_LABEL]: runId, [ROLE_LABEL]: AGENT_ROLE })
  return untilGone("the run's clients", 'podGone', signal, async () => {
    const { items } = await cluster.core.listNamespacedPod({ namespace, labelSelector })
    for (const { metadata: { name = '', deletionTimestamp } = {} } of items) {
      if (!deletionTimestamp) await orAbsent(cluster.core.deleteNamespacedPod({ namespace, name }))
    }
    return items[0]?.metadata?.name
  })
}
