import type {
  V1Affinity,
  V1Container,
  V1Node,
  V1Pod,
  V1PodSpec,
  V1ResourceRequirements,
} from '@kubernetes/client-node'
import { PLACEHOLDER_ROLE, ROLE_LABEL, RUN_LABEL } from '../../../base/model/run-label.ts'
import type { Scope } from '../../../base/model/target.ts'
import { HOSTNAME_LABEL } from '../../../cluster/kube/autoscalers.ts'
import {
  isZoneOrIdKey,
  meets,
  ZONE_LABEL,
  zoneOfNode,
} from '../../../cluster/kube/volume-affinity.ts'
import { ownPod, type PodRules, RESTRICTED } from '../../../cluster/manifests/own-pod.ts'
import { selectionOf, tolerating } from '../../../cluster/manifests/transform/in-scope.ts'
import { requestsOf } from '../../../cluster/scheduling/pod-requests.ts'
import { CANARY_IMAGE } from '../../../faults/canary.ts'
import { podsFor } from '../../../base/model/rate-limits.ts'
import { agentSpec } from '../../../traffic/agent/remote/agent-pod.ts'

/** Room in one zone for a pod, for the faults' pods on its node, and for a client. */
export interface Need {
  readonly pod: V1Pod
  readonly zone: string
  /** The most operations a second that the zone's clients may have to send. */
  readonly peakPerSecond?: number | undefined
}

/** The label by which Kubernetes marks the pods of a Job. */
export const JOB_LABEL = 'batch.kubernetes.io/job-name'

/** A node may have a freeze, a witness and a Job's pod at once. */
export const FAULT_PODS = 3
const FAULT_POD = { cpu: '10m', memory: '32Mi' }

type Requests = Record<string, string>

/**
 * What the placeholders of a need request.
 *
 * @param isLean leaves out the memory between the pod's request and its limit
 */
export function requestsFor(
  { pod, peakPerSecond = 0 }: Need,
  isLean = false,
): Record<'main' | 'client' | 'fault', Requests> {
  const { containers } = agentSpec(peakPerSecond)
  const ofAll = Array.from({ length: podsFor(peakPerSecond) }, () => containers).flat()
  return {
    main: quantitiesOf(isLean ? pod : atMemoryLimit(pod)),
    client: quantitiesOf(atMemoryLimit({ spec: { containers: ofAll } })),
    fault: FAULT_POD,
  }
}

/** On a node without that much memory, the kubelet would evict the pod before it reaches its limit. */
function atMemoryLimit({ spec = { containers: [] } }: V1Pod): V1Pod {
  const raised = <One extends Pick<V1Container, 'resources'>>(one: One): One => {
    const resources: Readonly<V1ResourceRequirements> = one.resources ?? {}
    const { requests, limits: { memory } = {} } = resources
    if (memory === undefined) return one
    return { ...one, resources: { ...resources, requests: { ...requests, memory } } }
  }
  const [containers = [], initContainers = []] = [spec.containers, spec.initContainers].map((all) =>
    all?.map(raised),
  )
  return { spec: { ...raised<Readonly<V1PodSpec>>(spec), containers, initContainers } }
}

function quantitiesOf(pod: V1Pod): Requests {
  const { cpu = 0, memory = 0, ...others } = Object.fromEntries(requestsOf(pod))
  return {
    ...Object.fromEntries(Object.entries(others).map(([name, amount]) => [name, `${amount}`])),
    cpu: `${Math.max(1, cpu)}m`,
    memory: `${Math.max(32, Math.ceil(memory / 2 ** 20))}Mi`,
  }
}

/** The rule that puts a placeholder on the node of this Job's pod. */
export function besideJob(name: string): V1Affinity {
  const term = {
    topologyKey: HOSTNAME_LABEL,
    labelSelector: { matchLabels: { [JOB_LABEL]: name } },
  }
  return { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } }
}

/**
 * A pod that asks for the room of another one. It is the only kind of a run's pods for which an
 * autoscaler adds a node, and it accepts only nodes of the groups that may grow.
 *
 * @param neighbours its rules about other pods
 */
export function placeholderPod(
  need: Need,
  requests: Requests,
  neighbours: Readonly<V1Affinity> | undefined,
  {
    scope,
    ...rules
  }: PodRules & { readonly scope?: Pick<Scope, 'growing' | 'tolerated'> | undefined },
): V1Pod {
  const { tolerations = [] } = need.pod.spec ?? {}
  const nodeSelectorTerms = (scope?.growing ?? []).flatMap(({ label: { key, value } }) =>
    selectionOf(need.pod).map((own) => ({
      matchExpressions: [...own, { key, operator: 'In', values: [value] }],
    })),
  )
  const metadata = {
    // The first placeholders are older than their run.
    labels: { [RUN_LABEL]: PLACEHOLDER_ROLE, [ROLE_LABEL]: PLACEHOLDER_ROLE },
    annotations: {
      'karpenter.sh/do-not-disrupt': 'true',
      'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false',
    },
  }
  const { cpu: _, ...limits } = requests
  const spec = {
    nodeSelector: { [ZONE_LABEL]: need.zone },
    affinity: {
      nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
      ...neighbours,
    },
    ...tolerating({ tolerations }, scope),
    terminationGracePeriodSeconds: 0,
    automountServiceAccountToken: false,
    restartPolicy: 'Never',
    containers: [
      {
        name: 'pause',
        image: CANARY_IMAGE,
        securityContext: RESTRICTED,
        resources: { requests, limits },
      },
    ],
  }
  // The resources in the settings are meant for small pods. A limit on CPU there
  // shows that a policy asks for one.
  const { resources, ...ownPods } = rules.ownPods ?? {}
  if (resources?.limits?.['cpu'] !== undefined) Object.assign(limits, requests)
  return ownPod(metadata, spec, { ...rules, ownPods })
}

/** Whether a pod's own node selection allows a zone. A zone's nodes tell its other names. */
export function allowsZone({ pod, zone }: Need, nodes: readonly V1Node[]): boolean {
  const known = nodes.find((node) => zoneOfNode(node) === zone)?.metadata?.labels
  return selectionOf(pod).some((term) =>
    term
      .filter(({ key }) => isZoneOrIdKey(key))
      .every((one) => meets({ [one.key]: zone, ...known }, one)),
  )
}
