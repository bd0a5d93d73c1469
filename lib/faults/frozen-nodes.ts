import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { V1Node } from '@kubernetes/client-node'
import { explainApiError } from '../kube/cluster.ts'
import { execInPod } from '../kube/exec.ts'
import { isNodeReady, readNodes, UNREACHABLE_TAINT } from '../kube/node-state.ts'
import { isPodReady } from '../kube/pod-state.ts'
import { rootPod } from '../kube/root-pod.ts'
import { InconclusiveError } from '../model/errors.ts'
import { FREEZE_ROLE, ROLE_LABEL } from '../model/run-label.ts'
import { randomLetters } from '../std/ids.ts'
import { until } from '../std/poll.ts'
import type { Fault, FaultContext, FaultPlan } from './fault.ts'
import { type InstanceParams, podsOn } from './instance-plan.ts'
import { type KeptPod, keptPods, keptPodsBack } from './kept-pods.ts'
import { awaitNodesLost, lastReports } from './stopped-instances.ts'

/** After this time the nodes come back by themselves, even if nobody is left to heal them. */
const MAX_SECONDS = 20 * 60

/** The program that the pods run. It needs only what an image with Node.js has. */
const PROGRAM = join(import.meta.dirname, 'freeze-node.ts')
const CREDENTIALS = '/var/run/secrets/kubernetes.io/serviceaccount'

interface FrozenPlan extends FaultPlan {
  readonly instances: readonly { readonly node: string; readonly kubeletPort: number }[]
  readonly pods: readonly KeptPod[]
}

/**
 * A zone outage without EC2. A privileged pod on each node takes the node down from inside: it
 * stops the kubelet and all containers, and cuts the pods off. At the end it kills the containers,
 * so that they start anew, as after a power cut. The page cache survives, so no write is lost.
 */
export const frozenZone: Fault<InstanceParams, FrozenPlan> = {
  name: 'zone-outage',
  does: 'freezes all nodes of a zone by a privileged pod on each, and restarts their containers',
  hits: 'nodes',
  reach: 'zone',
  needs: ['outage'],
  calls: [
    ['kubernetes', 'create pods', 'zonefall-freeze-*'],
    ['kubernetes', 'create pods/exec', 'zonefall-freeze-*'],
    ['kubernetes', 'delete pods', 'zonefall-freeze-*'],
  ],
  closesNodesBy: 'taint',
  trial: ({ zones: [zone], nodesOf }) => nodesOf(zone),
  hint: 'Does a watchdog restart the kubelet? Look for WatchdogSec in: systemctl cat kubelet',
  plan: async (view, { subject, nodes }) => {
    const { items } = await view.cluster.core.listNode()
    const names = nodes.map(({ name }) => name)
    const hit = items.filter(({ metadata }) => names.includes(metadata?.name ?? ''))
    const isControl = ({ metadata }: V1Node) => CONTROL_PLANE in (metadata?.labels ?? {})
    const lost = names.filter(
      (name) => !hit.some((node) => node.metadata?.name === name && isNodeReady(node)),
    )
    if (names.length === 0) throw new InconclusiveError(`There is no node in ${subject}.`)
    if (lost.length > 0) throw new InconclusiveError(`Not Ready: ${lost.join(', ')}.`)
    if (hit.some(isControl) && items.filter(isControl).every((node) => hit.includes(node))) {
      throw new InconclusiveError(`The whole control plane is in ${subject}, and would be lost.`)
    }
    const instances = hit.map(({ metadata, status }) => ({
      node: metadata?.name ?? '',
      kubeletPort: status?.daemonEndpoints?.kubeletEndpoint?.Port ?? 10_250,
    }))
    const pods = keptPods(await podsOn(view, instances))
    return {
      subject,
      text: `Freeze ${names.join(', ')} from inside.`,
      touches: [
        subject,
        ...names.map((name) => `node/${name}`),
        ...pods.map(({ name }) => `pod/${name}`),
      ],
      instances,
      pods,
    }
  },
  inject: async (context, { instances }) => {
    const { namespace, log } = context
    const pods = instances.map((instance) => ({
      ...instance,
      pod: `zonefall-freeze-${randomLetters(6)}`,
    }))
    const { id } = await log.change(
      {
        action: `freeze ${instances.map(({ node }) => node).join(', ')}`,
        undo: { kind: 'thaw-nodes', namespace, pods: pods.map(({ node, pod }) => ({ node, pod })) },
      },
      () => freeze(context, pods),
    )
    return { changes: [id] }
  },
  observe: async (context, { instances }) => {
    const names = instances.map(({ node }) => node)
    await awaitNodesLost(context, names, UNREACHABLE_TAINT)
    return {
      text: `${names.join(', ')} fell silent: NotReady, with the taint ${UNREACHABLE_TAINT}.`,
      data: { pods: await lastReports(context, instances) },
    }
  },
  endedEarly: async ({ cluster }, { instances }) => {
    const names = instances.map(({ node }) => node)
    const nodes = await readNodes(cluster, names)
    const gone = names.filter((name) => !nodes.some(({ metadata }) => metadata?.name === name))
    if (gone.length > 0)
      return `${gone.join(', ')} left the cluster during the fault. A replacement may have brought the zone back.`
    const back = nodes.filter((node) => isNodeReady(node))
    return back.length === 0
      ? undefined
      : `${back.map(({ metadata }) => metadata?.name).join(', ')} came back before the fault was healed. That happens after ${MAX_SECONDS / 60} minutes.`
  },
  // The undo has waited for the nodes.
  recovered: (context, { pods }) => keptPodsBack(context, pods),
}

const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane'

type FreezePod = FrozenPlan['instances'][number] & { readonly pod: string }

/** Takes all nodes down at the same moment, as soon as the pods are ready on all of them. */
export async function freeze(
  context: FaultContext,
  pods: readonly FreezePod[],
  maxSeconds = MAX_SECONDS,
): Promise<void> {
  const { cluster, namespace } = context
  const program = readFileSync(PROGRAM, 'utf8')
  const body = ({ pod, node, kubeletPort }: FreezePod) =>
    rootPod(
      { name: pod, labels: { ...context.labels, [ROLE_LABEL]: FREEZE_ROLE } },
      {
        command: ['node', '--input-type=module-typescript', '--eval', program],
        env: [
          { name: 'KUBELET_PORT', value: String(kubeletPort) },
          { name: 'MAX_SECONDS', value: String(maxSeconds) },
          { name: 'NODE_EXTRA_CA_CERTS', value: `${CREDENTIALS}/ca.crt` },
        ],
        readinessProbe: { exec: { command: ['test', '-e', WAITS] }, periodSeconds: 1 },
      },
      { nodeName: node, ...(context.pulls === undefined ? {} : { pulls: context.pulls }) },
    )
  for (const one of pods) {
    try {
      await cluster.core.createNamespacedPod({ namespace, body: body(one) })
    } catch (error) {
      throw new InconclusiveError(
        `The pod that freezes ${one.node} was refused: ${explainApiError(error)}`,
        { cause: error, hint: 'It must be privileged. Not every namespace allows that.' },
      )
    }
  }
  await Promise.all(pods.map((one) => awaitReady(context, one)))
  await Promise.all(
    pods.map(({ pod }) =>
      execInPod(cluster, { namespace, pod, container: 'root', command: ['rm', WAITS] }),
    ),
  )
}

/** The pods take their nodes down when this file is removed. */
const WAITS = '/tmp/waits'

async function awaitReady({ cluster, namespace }: FaultContext, { pod, node }: FreezePod) {
  await until({ what: `pod ${pod} to be Ready on ${node}`, budget: 'podReady' }, async () => {
    const found = await cluster.core.readNamespacedPod({ namespace, name: pod })
    const { phase, message = '' } = found.status ?? {}
    if (phase === 'Failed' || phase === 'Succeeded') {
      const said = await cluster.core.readNamespacedPodLog({ namespace, name: pod }).catch(() => '')
      throw new InconclusiveError(`Node ${node} can't be frozen: ${message}${said.slice(-1000)}`)
    }
    return isPodReady(found) || (phase ?? 'no phase')
  })
}
