import { isHighLossRisk, type Risk } from '../../model/risk.ts'
import { answeringMember, type Dependency, type Endpoint } from '../../model/topology.ts'
import {
  PROXY_IN_ONE_ZONE,
  READS_IN_ONE_ZONE,
  SERVICE_TO_ONE_POD,
} from '../../rules/dependency-rules.ts'
import { risksIn } from '../../rules/findings.ts'
import { replicasFix } from '../../topology/fixes.ts'
import type { ChosenEntrances } from './choose-entrances.ts'
import type { Entrance } from './entrances.ts'
import type { Placed } from '../../model/database-definition.ts'

/** The risks of addresses that are lost with one zone, whatever the servers do. */
export function entranceRisks(
  { writes, reads, untested }: ChosenEntrances,
  podsBehind: (entrance: Entrance) => readonly Placed[],
): Risk[] {
  // One Service may have several ports. Its first use counts.
  const all = [writes, reads, ...untested]
    .filter((one) => one !== undefined)
    .filter(
      (one, index, list) => list.findIndex(({ service }) => service === one.service) === index,
    )
  const useOf = (one: Entrance): NonNullable<Endpoint['usedFor']> =>
    one === writes ? 'writes' : one === reads ? 'reads' : 'nothing'
  const podsOf = (one: Entrance): Endpoint['pods'] =>
    podsBehind(one).map((pod) => answeringMember(pod))
  const endpoints = all
    .filter(({ leadsTo }) => leadsTo === 'servers')
    .map((one): Endpoint => ({
      service: one.service,
      pods: podsOf(one),
      isPinned: one.isPinned,
      usedFor: useOf(one),
    }))
  const dependencies = all
    .filter((one) => one.leadsTo !== 'servers' && useOf(one) !== 'nothing')
    .map((one): Dependency => {
      const [name, pods] = [`behind ${one.service}`, podsOf(one)]
      const fix = replicasFix(`the proxy ${name}`, one.selector, { replicas: pods.length })
      return { role: 'proxy', name, pods, fix }
    })
  return risksIn({ name: 'the database', members: [], endpoints, dependencies }, [
    PROXY_IN_ONE_ZONE,
    SERVICE_TO_ONE_POD,
    READS_IN_ONE_ZONE,
  ])
}

/**
 * A partition shows the loss of writes only if the client that is cut off still reaches the primary.
 *
 * @param risks those of the servers
 * @param rpoMs the goal. If it allows a loss, the few writes under way don't matter, but the size of a larger loss does.
 */
export function hiddenLossDoubts(
  risks: readonly Risk[],
  proxyZones: readonly string[] = [],
  rpoMs: number = 0,
): string[] {
  // With a proxy in one zone, the outage of that zone gives the answer.
  if (proxyZones.length < 2) return []
  const fix = "Set writesTo to the primary's own Service."
  return risks
    .filter((risk) => isHighLossRisk(risk))
    .flatMap(({ reason, zones = [] }) => {
      const canReach = zones.some((zone) => proxyZones.includes(zone))
      if (rpoMs > 0 && canReach) {
        return `${reason} A trial can measure too small a loss, because only luck leads a cut-off client to the proxy's pod in its own zone. ${fix}`
      }
      return rpoMs > 0 || canReach
        ? []
        : `${reason} A trial can miss that, because the proxy has no pod in ${zones.join(' or ')}. ${fix}`
    })
}
