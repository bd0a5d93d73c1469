import type { V1Container, V1Pod } from '@kubernetes/client-node'
import type { LoadFacts } from '../../../base/model/rate.ts'
import { type ServerSpan, type ServerUse, UNKNOWN_ZONE } from '../../../base/model/server-use.ts'
import { unobserved } from '../../../base/std/poll.ts'
import { quantityOf } from '../../../cluster/kube/quantity.ts'
import { zoneOfNode } from '../../../cluster/kube/volume-affinity.ts'
import { type Counters, readCounters } from '../../../cluster/probes/cgroup-counters.ts'
import { awayZones } from './away-zones.ts'
import type { CheckedClients } from './checked-clients.ts'
import { watchHost } from './host-watch.ts'

const EVERY_MS = 5000

/** The servers of a database, and the clients' clock. */
export interface WatchedServers {
  readonly container: string
  nowNs(): number
  pods(): Promise<readonly V1Pod[]>
  zoneOf(node: string): Promise<string | undefined>
  /** Whether a fault has taken the zone away, so that a question would only hang. */
  isAway(zone: string): boolean
  read(pod: V1Pod, container: V1Container): Promise<Counters | undefined>
}

type RunningClients = Pick<CheckedClients, 'context' | 'nowNs' | 'places'> & {
  readonly isRunning: boolean
}

/**
 * Watches the lab's machine, and the servers if the load is about speed. Each look starts a process in each server.
 *
 * @returns lists that grow while the load runs
 */
export async function watchMachines(
  clients: RunningClients,
  isAboutSpeed: boolean,
): Promise<Pick<LoadFacts, 'busy' | 'servers'>> {
  const busy = watchHost(clients) ?? []
  return isAboutSpeed ? { busy, servers: await watchServers(clients) } : { busy }
}

async function watchServers(clients: RunningClients): Promise<readonly ServerSpan[]> {
  const { context } = clients
  const { cluster } = context.run
  const deployment = await context.deployment()
  const watch = new ServerWatch({
    container: deployment.workload.container,
    nowNs: () => clients.nowNs(),
    pods: () => deployment.pods(),
    zoneOf: async (name) => zoneOfNode(await cluster.core.readNode({ name })),
    isAway: (zone) => awayZones(clients)(zone, 0),
    read: (pod, container) => unobserved(() => readCounters(cluster, pod, container)),
  })
  const timer = setInterval(() => void (clients.isRunning && watch.look()), EVERY_MS).unref()
  context.atEnd(async () => clearInterval(timer))
  return watch.spans
}

/** Notes the CPU time, the throttling and the memory of each running server. */
export class ServerWatch {
  readonly spans: ServerSpan[] = []
  readonly #servers: WatchedServers
  /** By the container's id, because a new start counts from zero. */
  readonly #last = new Map<string, Counters & { readonly atNs: number }>()
  readonly #zones = new Map<string, string | undefined>()
  /** A server may answer late or never, and must not hold up the others. */
  readonly #asked = new Set<string>()

  constructor(servers: WatchedServers) {
    this.#servers = servers
  }

  /** Never rejects. Each running server gets a span, which has no figures if they could not be read. */
  async look(): Promise<void> {
    const pods = await this.#servers.pods().catch(() => [])
    await Promise.allSettled(pods.map((pod) => this.#lookAt(pod)))
  }

  async #lookAt(pod: V1Pod): Promise<void> {
    const servers = this.#servers
    const isOwn = ({ name }: { readonly name: string }): boolean => name === servers.container
    const { containerID: id, state } = pod.status?.containerStatuses?.find(isOwn) ?? {}
    const { nodeName: node = '', containers = [] } = pod.spec ?? {}
    const container = containers.find(isOwn)
    if (!container || !state?.running || id === undefined) return
    const isAway = (): boolean => servers.isAway(this.#zones.get(node) ?? UNKNOWN_ZONE)
    const now = await this.#once(id, async () => {
      if (!this.#zones.has(node)) this.#zones.set(node, await servers.zoneOf(node))
      return isAway() ? undefined : servers.read(pod, container)
    })
    if (isAway()) return
    const [last, untilNs] = [this.#last.get(id), servers.nowNs()]
    if (now) this.#last.set(id, { ...now, atNs: untilNs })
    const used = now &&
      last && {
        cores: (now.cpuNs - last.cpuNs) / (untilNs - last.atNs),
        periods: now.periods - last.periods,
        throttled: now.throttled - last.throttled,
        bytes: now.bytes,
      }
    this.spans.push({
      ...allowanceOf(pod, container),
      zone: this.#zones.get(node) ?? UNKNOWN_ZONE,
      fromNs: now && last ? last.atNs : untilNs - EVERY_MS * 1e6,
      untilNs,
      ...(used && { used }),
    })
  }

  /** Gives undefined if the question fails, or if the server has not answered the last one yet. */
  async #once(id: string, ask: () => Promise<Counters | undefined>): Promise<Counters | undefined> {
    if (this.#asked.has(id)) return undefined
    this.#asked.add(id)
    const counters = await ask().catch(() => undefined)
    this.#asked.delete(id)
    return counters
  }
}

/** A limit of the whole pod holds for each of its containers. */
function allowanceOf({ metadata, spec }: V1Pod, { resources }: V1Container): ServerUse {
  const { cpu, memory } = { ...spec?.resources?.limits, ...resources?.limits }
  const request = resources?.requests?.['cpu']
  return {
    pod: metadata?.name ?? '',
    ...(request !== undefined && { requestCores: quantityOf(request) }),
    // Kubernetes takes a limit of zero for none.
    ...(cpu !== undefined && quantityOf(cpu) > 0 && { limitCores: quantityOf(cpu) }),
    ...(memory !== undefined && quantityOf(memory) > 0 && { limitBytes: quantityOf(memory) }),
  }
}
