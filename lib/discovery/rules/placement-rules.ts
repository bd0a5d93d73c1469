import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { isCertain } from '../../base/model/fact.ts'
import { serversOf, zonesOf } from '../../base/model/topology.ts'
import { threeZonesFix } from '../topology/fixes.ts'
import { isReady } from '../topology/quorum.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'
import { zonesThatBreakQuorum } from './failover-rules.ts'
import { zonesText } from './findings.ts'
import { SPREAD_RULES } from './spread-rules.ts'

/** Azure's fault domains, OpenStack's default, and AWS's Local Zones and Wavelength Zones. */
const NO_AVAILABILITY_ZONE = /^(\d*|nova|default|[a-z]{2}-[a-z]+-\d-(wl\d-.*|[a-z]{3}-\d[a-z]))$/

/** Rules about the zones of a database's own pods. */
export const PLACEMENT_RULES: readonly Rule[] = [
  {
    id: 'data-in-one-zone',
    needsOnlyPlaces: true,
    severity: 'high',
    summary: 'All pods with data are in one zone.',
    find(subject) {
      const { name, members, servers } = subject
      const zone = servers[0]?.zone
      if (
        members.length < 2 ||
        zone === undefined ||
        servers.some((one) => one.zone !== zone) ||
        zonesThatBreakQuorum(subject.topology).includes(zone)
      )
        return []
      const reason = `All pods with the data of ${name} are in ${zonesText(subject.topology, [zone])}, so it is down if that zone is lost.`
      return [
        {
          reason,
          fix: threeZonesFix(subject, subject.reading, servers),
          zones: [zone],
          effect: 'outage',
        },
      ]
    },
  },
  {
    id: 'copies-in-one-zone',
    needsOnlyPlaces: true,
    severity: 'high',
    summary:
      'Some keys have two of their three replicas in one zone: the racks are not the zones, or there are only two zones.',
    find: findCopiesInOneZone,
  },
  ...SPREAD_RULES,
  {
    id: 'pods-not-ready',
    severity: 'high',
    isSurveyOnly: true,
    summary:
      'A pod is missing, is not ready, or lacks its volume. Medium if the others can still lose a zone.',
    find({ namespace, outlook, servers, mode }) {
      const {
        notReady,
        volumesApart,
        unboundClaims,
        hasQuorumNow,
        quorumLostWithNow,
        quorumLostWith,
      } = outlook
      const [first] = [...volumesApart, ...notReady]
      if (first === undefined) return []
      const serving = zonesOf(servers.filter(isReady))
      const hasVotes = mode.decides !== 'unknown' && mode.decides !== 'fixed'
      const zones = [
        ...new Set([
          ...(hasVotes ? quorumLostWithNow.filter((zone) => !quorumLostWith.includes(zone)) : []),
          ...(serving.length === 1 ? serving : []),
        ]),
      ]
      const isDown = hasVotes ? !hasQuorumNow : !servers.some(isReady)
      const reason = [
        `${first.pod} ${volumesApart.length > 0 ? "can't start" : 'is not ready'}${first.why === 'not ready' ? '' : `: ${first.why}`}.`,
        ...(notReady.length > 1
          ? [`${notReady.length} of ${outlook.replicas} pods are not ready.`]
          : []),
        ...unboundClaims.slice(0, 1).map((claim) => `Claim ${claim} has no volume.`),
        ...(isDown
          ? ['It has no quorum now.']
          : zones.length > 0
            ? [`Until then, losing ${zones.join(' or ')} stops it.`]
            : []),
      ].join(' ')
      const fix = `Find the cause:\nkubectl -n ${namespace} describe pod ${first.pod}`
      return [
        isDown || zones.length > 0
          ? { reason, fix, zones, effect: 'outage' }
          : { reason, fix, severity: 'medium' },
      ]
    },
  },
  {
    id: 'not-availability-zones',
    severity: 'low',
    isDoubt: true,
    summary:
      "The zone labels name something else, such as Azure's fault domains or AWS's Local Zones.",
    find({ members }) {
      const odd = zonesOf(members).filter((zone) => NO_AVAILABILITY_ZONE.test(zone))
      if (odd.length === 0) return []
      return [
        {
          reason: `The zone labels ${odd.map((zone) => `"${zone}"`).join(', ')} don't name availability zones, so these nodes may fail together with others.`,
          fix: `Move the pods to node pools in availability zones. This shows the labels:\nkubectl get nodes -L ${ZONE_LABEL}`,
        },
      ]
    },
  },
]

function findCopiesInOneZone(subject: Subject): Finding[] {
  const { name, topology, outlook } = subject
  const { sharding } = topology
  const servers = serversOf(topology)
  const used = zonesOf(servers)
  if (!sharding || sharding.isOneCopyEnough || used.length < 2 || outlook.withoutZone.length > 0)
    return []
  const racksIn = (zone: string): (string | undefined)[] =>
    servers.filter((one) => one.zone === zone).map(({ rack }) => rack)
  const shared = used.filter((zone) => racksIn(zone).length > 1 || servers.length === 2)
  if (used.length === 2) {
    if (shared.every((zone) => zonesThatBreakQuorum(topology).includes(zone))) return []
    const reason = `The data of ${name} is in only 2 zones. Without ${zonesText(topology, shared)}, some of it has no majority of its replicas.`
    return [
      {
        reason,
        fix: threeZonesFix(subject, subject.reading, subject.servers),
        zones: shared,
        effect: 'outage',
      },
    ]
  }
  const { isZoneAware, racksFix: fix } = sharding
  const racks = new Set(servers.map(({ rack }) => rack))
  if (fix === undefined || racks.has(undefined) || (isZoneAware?.value && isCertain(isZoneAware)))
    return []
  const zones = shared.filter((zone) => racks.size < 3 || new Set(racksIn(zone)).size > 1)
  const reason = `The racks of ${name} are not its zones, so some keys have 2 of 3 replicas in ${zonesText(topology, zones)}, and lose QUORUM with it.`
  return zones.length === 0 ? [] : [{ reason, fix, zones, effect: 'outage' }]
}
