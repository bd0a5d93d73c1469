import type {
  V1ConfigMap,
  V1Node,
  V1NodeSelectorRequirement,
  V1Pod,
  V1PodSpec,
  V1PreferredSchedulingTerm,
} from '@kubernetes/client-node'
import { podsFor } from '../../../base/model/rate-limits.ts'
import { AGENT_ROLE, ROLE_LABEL } from '../../../base/model/run-label.ts'
import { LOGIN_FOLDER, type SecretProjection } from '../../driver/login/login-files.ts'
import { HOSTNAME_LABEL } from '../../../cluster/kube/autoscalers.ts'
import { NODE_IMAGE } from '../../../cluster/manifests/root-pod.ts'
import type { Zone } from '../../../base/model/target.ts'
import { AGENT_PORT } from '../protocol.ts'
import { ownPod, type PodRules } from '../../../cluster/manifests/own-pod.ts'

export const AGENT_CONTAINER = 'agent'

/** The label by which faults that empty nodes recognize the pods that watch them. */
const AGENT_LABELS = { [ROLE_LABEL]: AGENT_ROLE } as const

const BUNDLE = 'agent.mjs.gz'
/** An image without gunzip has Node. */
const UNPACK =
  `require('fs').writeFileSync('/agent/agent.mjs',` +
  `require('zlib').gunzipSync(require('fs').readFileSync('/bundle/${BUNDLE}')))`

/** Node would choose the size of its heap by the machine, in some kinds of cgroups. */
export const NODE_OPTIONS = ['--max-old-space-size=160', '--max-semi-space-size=8'] as const

const MEMORY_LIMIT = '256Mi'
/** Up to this rate, an agent fits into the gaps of a full node. */
const LIGHT_PER_SECOND = 100
/** With room for a slower core than that of tools/bench/README.md. */
const CPU_MS_PER_OPERATION = 0.2
/** An agent that is cut off keeps its records for as long as a fault can last. */
const SPOOL = { seconds: 20 * 60, bytesPerOperation: 400 } as const

function needsOf(ofZone: number): Record<'cpu' | 'memory' | 'disk', string> {
  const perSecond = ofZone / podsFor(ofZone)
  const spoolMib = (perSecond * SPOOL.seconds * SPOOL.bytesPerOperation) / 2 ** 20
  return {
    cpu: `${Math.max(20, Math.ceil(perSecond * CPU_MS_PER_OPERATION))}m`,
    memory: perSecond > LIGHT_PER_SECOND ? '192Mi' : '64Mi',
    disk: `${Math.max(512, Math.ceil(spoolMib))}Mi`,
  }
}

/** One of the pods of a zone with this rate, as far as the scheduler looks at its size. */
export function agentSpec(perSecond: number): Readonly<V1PodSpec> {
  const { disk: _, ...requests } = needsOf(perSecond)
  const resources = { requests, limits: { memory: MEMORY_LIMIT } }
  return { containers: [{ name: AGENT_CONTAINER, resources }] }
}

/** Where the agent runs and what its objects are called. */
export interface AgentPlace extends PodRules {
  readonly name: string
  readonly configMap: string
  readonly zone: Zone
  /** The zone's nodes as they are now. The agent avoids those that are out of service. */
  readonly nodes: readonly V1Node[]
  readonly labels: Readonly<Record<string, string>>
  /** The Secrets with the client's login; empty if it needs none. */
  readonly login: readonly SecretProjection[]
  /** The most operations a second that its zone may have to send. */
  readonly peakPerSecond?: number | undefined
  /** The arguments of the agent's program; default: it serves. */
  readonly args?: readonly string[]
}

/** Holds the agent's program. */
export function agentConfigMap(
  name: string,
  labels: Readonly<Record<string, string>>,
  bundle: Buffer,
): V1ConfigMap {
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name, labels: { ...labels, ...AGENT_LABELS } },
    binaryData: { [BUNDLE]: bundle.toString('base64') },
  }
}

/**
 * One agent. Its pod is bound to those nodes of its zone that the run may touch, and stays there
 * whatever happens to them. So when the zone fails, its clients fail too. Its files outlive the
 * container, but not the pod.
 */
export function agentPod(place: AgentPlace): V1Pod {
  const { name, configMap, zone, labels, login, args = ['serve', '/agent/state'] } = place
  const hasLogin = login.length > 0
  const preferred = leastTainted(place.nodes)
  const { disk, ...requests } = needsOf(place.peakPerSecond ?? 0)
  return ownPod(
    { name, labels: { ...labels, ...AGENT_LABELS } },
    {
      affinity: {
        nodeAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: {
            nodeSelectorTerms: zone.nodes.map((node) => ({
              matchExpressions: [
                { key: 'topology.kubernetes.io/zone', operator: 'In', values: [zone.name] },
                ...byHostName(place.nodes.find(({ metadata }) => metadata?.name === node.name)),
              ],
              matchFields: [{ key: 'metadata.name', operator: 'In', values: [node.name] }],
            })),
          },
          ...(preferred.length > 0 && {
            preferredDuringSchedulingIgnoredDuringExecution: preferred,
          }),
        },
      },
      tolerations: [{ operator: 'Exists' }],
      restartPolicy: 'Always',
      terminationGracePeriodSeconds: 5,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 1000,
        runAsGroup: 1000,
        fsGroup: 1000,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      containers: [
        {
          name: AGENT_CONTAINER,
          image: NODE_IMAGE,
          imagePullPolicy: 'IfNotPresent',
          command: [
            'sh',
            '-c',
            // containerd doesn't sync an image that it has unpacked. A power cut soon after the
            // pull would damage it for good (containerd#5854). Volumes are not synced by this.
            `sync -f / && node -e "$0" && exec node ${NODE_OPTIONS.join(' ')} /agent/agent.mjs "$@"`,
            UNPACK,
            ...args,
          ],
          ports: [{ name: 'control', containerPort: AGENT_PORT }],
          resources: {
            requests,
            limits: { memory: MEMORY_LIMIT },
          },
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ['ALL'] },
          },
          volumeMounts: [
            { name: 'bundle', mountPath: '/bundle', readOnly: true },
            { name: 'agent', mountPath: '/agent' },
            ...(hasLogin ? [{ name: 'login', mountPath: LOGIN_FOLDER, readOnly: true }] : []),
          ],
        },
      ],
      volumes: [
        { name: 'bundle', configMap: { name: configMap } },
        { name: 'agent', emptyDir: { sizeLimit: disk } },
        // Readable for the agent's group and nobody else.
        ...(hasLogin
          ? [{ name: 'login', projected: { defaultMode: 0o440, sources: [...login] } }]
          : []),
      ],
    },
    place,
  )
}

/** Karpenter ignores `matchFields`. Without this, it would launch a node for the agent of one that ends. */
function byHostName(node: V1Node | undefined): V1NodeSelectorRequirement[] {
  const name = node?.metadata?.labels?.[HOSTNAME_LABEL]
  return name === undefined ? [] : [{ key: HOSTNAME_LABEL, operator: 'In', values: [name] }]
}

/**
 * An agent tolerates every taint, and the scheduler likes empty nodes. So it would choose a node that
 * is being drained or removed. Such a node has more taints than the others of its zone.
 */
function leastTainted(nodes: readonly V1Node[]): V1PreferredSchedulingTerm[] {
  const taintsOf = ({ spec }: V1Node): number => spec?.taints?.length ?? 0
  const fewest = Math.min(...nodes.map(taintsOf))
  return nodes
    .filter((node) => taintsOf(node) === fewest)
    .map(({ metadata }) => ({
      weight: 100,
      preference: {
        matchFields: [{ key: 'metadata.name', operator: 'In', values: [metadata?.name ?? ''] }],
      },
    }))
}
