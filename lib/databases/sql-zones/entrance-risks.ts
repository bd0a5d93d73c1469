import type { Risk } from '../../base/model/risk.ts'
import { answeringMember, type Dependency, type Endpoint } from '../../base/model/topology.ts'
import {
  PROXY_IN_ONE_ZONE,
  READS_IN_ONE_ZONE,
  SERVICE_TO_ONE_POD,
} from '../../discovery/rules/dependency-rules.ts'
import { risksIn } from '../../discovery/rules/findings.ts'
import { replicasFix } from '../../discovery/topology/fixes.ts'
import type { ChosenEntrances } from './choose-entrances.ts'
import type { Entrance } from './entrances.ts'
import type { Placed } from '../../base/model/database-definition.ts'

type PodsBehind = (entrance: Entrance) => readonly Placed[]

/** The risks of addresses that are lost with one zone, whatever the servers do. */
export function entranceRisks(chosen: ChosenEntrances, podsBehind: PodsBehind): Risk[] {
  const { writes, untestedReads: reads } = chosen
  const ofUsed = risksOfUse(chosen, podsBehind)
  if (!reads || reads.service === writes?.service) return ofUsed
  // No trial shows these, so they have no zone and no effect.
  const ofUnused = risksOfUse({ writes: undefined, reads, untested: [] }, podsBehind).map(
    ({ id, reason, fix }): Risk => ({
      id,
      severity: 'medium',
      reason: `${reason} That matters only if your applications read through ${reads.name}.`,
      fix: `If they do, test it with the setting readsFrom: '${reads.name}'. ${fix}`,
    }),
  )
  return [...ofUsed, ...ofUnused]
}

function risksOfUse(
  { writes, reads, untested }: Omit<ChosenEntrances, 'untestedReads'>,
  podsBehind: PodsBehind,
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
