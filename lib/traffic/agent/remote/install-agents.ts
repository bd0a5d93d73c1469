import type { DatabaseAccess } from '../../../base/model/database-access.ts'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { podsFor } from '../../../base/model/rate-limits.ts'
import type { Zone } from '../../../base/model/target.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import { type ChangeLog, deletionOf, type EventSink } from '../../../cluster/kube/changes.ts'
import { type Cluster, explainApiError } from '../../../cluster/kube/client/cluster.ts'
import { readNodes } from '../../../cluster/kube/node-state.ts'
import type { PodRules } from '../../../cluster/manifests/own-pod.ts'
import { loginMount } from '../../driver/login/login-files.ts'
import { bundleAgent, type BundledDatabase } from '../bundle.ts'
import { agentConfigMap, agentPod } from './agent-pod.ts'
import type { BackgroundLog } from './background-log.ts'
import type { ReceiptLog } from './receipt-log.ts'
import { RemoteAgent } from './remote-agent.ts'
import { reachAgent, untilReached } from './transport.ts'

/** Knows when a fleet sends, and may forbid it. */
export interface SendingGate {
  /** Called before each start. If it throws, nothing is sent. */
  enter(): void
  leave(): void
}

/** The cluster, the zones and the tools that agents are installed with. */
export interface FleetOptions extends PodRules {
  readonly cluster: Cluster
  readonly database: BundledDatabase
  readonly log: ChangeLog
  readonly events: EventSink
  readonly namespace: string
  readonly labels: Readonly<Record<string, string>>
  /** The database's credentials and TLS settings; their Secrets are mounted. */
  readonly access?: DatabaseAccess
  /** Zones without a node are left out. */
  readonly zones: readonly Zone[]
  /** The most operations a second that one zone may have to send. It gets as many agents as that needs. */
  readonly peakPerSecond?: number
  readonly gate?: SendingGate | undefined
  /** The run's clock, nanoseconds since its start. */
  readonly runNowNs: () => number
}

/** What the agents of a fleet report into. */
type FleetLogs = [receipts: ReceiptLog, background: BackgroundLog]

/** See `AgentFleet.install`. */
export async function installAgents(
  options: FleetOptions,
  ...logs: FleetLogs
): Promise<{ agents: RemoteAgent[]; changes: string[] }> {
  const { namespace, labels, zones, cluster } = options
  const name = `zonefall-agent-${randomLetters(5)}`
  const bundle = await bundleAgent(options.database)
  const ofBundle = await create(options, 'ConfigMap', name, () =>
    cluster.core.createNamespacedConfigMap({
      namespace,
      body: agentConfigMap(name, labels, bundle),
    }),
  )
  const parts = Array.from({ length: podsFor(options.peakPerSecond) }, (_, part) => part)
  const started = await Promise.all(
    zones
      .filter(({ nodes }) => nodes.length > 0)
      .flatMap((zone) =>
        parts.map((part) => {
          const pod = `${name}-${zone.name}${part === 0 ? '' : `-${part + 1}`}`
          return bringUp(options, { name: pod, configMap: name, zone, part }, logs)
        }),
      ),
  )
  return {
    agents: started.map(({ agent }) => agent),
    changes: [ofBundle, ...started.map(({ change }) => change)],
  }
}

async function bringUp(
  options: FleetOptions,
  place: {
    readonly name: string
    readonly configMap: string
    readonly zone: Zone
    readonly part: number
  },
  logs: FleetLogs,
): Promise<{ agent: RemoteAgent; change: string }> {
  const { cluster, namespace, labels, pulls, ownPods, access, events, runNowNs } = options
  const { name: pod, zone, part } = place
  const names = zone.nodes.map(({ name }) => name)
  const nodes = await readNodes(cluster, names)
  const change = await create(options, 'Pod', pod, () =>
    cluster.core.createNamespacedPod({
      namespace,
      body: agentPod({
        ...place,
        nodes,
        labels: { ...access?.clientLabels, ...labels },
        pulls,
        ownPods,
        peakPerSecond: options.peakPerSecond,
        login: loginMount(access ?? {}).sources,
      }),
    }),
  )
  const transport = await reachAgent(cluster, { namespace, pod })
  const agent = new RemoteAgent({ zone: zone.name, pod, part }, transport, runNowNs, ...logs)
  await untilReached(() => agent.compareClocks())
  await untilReached(() => agent.readOn())
  const [sample] = agent.clocks.samples
  events.emit({
    kind: 'agent.ready',
    subject: `zone/${zone.name}`,
    text: `${agent.title} is asked by ${transport.name === 'proxy' ? "the API server's proxy" : 'exec'}.`,
    data: { pod, transport: transport.name, clockUncertaintyNs: sample?.uncertaintyNs },
  })
  return { agent, change }
}

async function create(
  { log, namespace }: FleetOptions,
  objectKind: 'ConfigMap' | 'Pod',
  name: string,
  make: () => Promise<unknown>,
): Promise<string> {
  const { id } = await log.change(
    {
      action: `create ${objectKind} ${name}`,
      undo: deletionOf(objectKind, namespace, name),
    },
    async () => {
      try {
        return await make()
      } catch (error) {
        throw new InconclusiveError(
          `${objectKind} ${name} was refused: ${explainApiError(error)}`,
          {
            cause: error,
          },
        )
      }
    },
  )
  return id
}
