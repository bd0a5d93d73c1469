import { answered } from '../../base/model/fact.ts'
import type { Cause } from '../../base/model/risk.ts'
import { answeringMember, type Topology } from '../../base/model/topology.ts'
import { MAJORITY_IN_ONE_ZONE } from '../../discovery/rules/failover-rules.ts'
import { type Answers, answersIn, causeOf } from '../../discovery/rules/findings.ts'
import type { Placed } from '../../base/model/database-definition.ts'
import { namesOf, outside } from '../sql-zones/placed.ts'
import type { GaleraView } from './driver/galera.ts'
import { EQUAL_WEIGHTS } from './galera-weights.ts'
import { type Owners, spreadFix } from './risks.ts'
import { SPLIT_BRAIN } from './rules.ts'

/** The risks of a Galera cluster, from the answers of all its servers. */
export function galeraRisks(
  servers: readonly Placed[],
  views: readonly GaleraView[],
  owners: Owners,
): Answers {
  const careless = views.filter(({ galera }) => galera?.ignoresQuorum).map(({ pod }) => pod)
  // An arbitrator votes too, and the servers don't know its zone.
  const hasArbitrator = views.some(({ galera }) => galera?.size !== servers.length)
  const weights = new Map(views.map(({ pod, galera }) => [pod, galera?.weight]))
  const equal = new Set(weights.values()).size > 1 ? `${EQUAL_WEIGHTS} ` : ''
  const topology: Topology = {
    name: 'Galera',
    members: servers.map((one) => answeringMember(one, { votes: weights.get(one.pod) ?? 1 })),
    failover: {
      by: answered('majority'),
      fix: equal + spreadFix(servers, owners),
      writersWithoutMajority: answered(careless),
    },
  }
  const needsMajority = careless.length === 0 && !hasArbitrator
  return answersIn(topology, [needsMajority ? MAJORITY_IN_ONE_ZONE : SPLIT_BRAIN])
}

/** The members that are left can't tell how many votes the dark zone has. */
const OTHER_VOTES =
  'If you set pc.weight, give all members the same. If you run an arbitrator (garbd), remove it, or give it a zone without members. '

/** Why the members outside a dark zone don't serve; empty if they are not the cause. */
export function galeraCauses(
  zone: string,
  servers: readonly Placed[],
  answers: readonly GaleraView[],
  owners: Owners,
): (Cause & { readonly isFinal?: true })[] {
  const left = outside(zone, servers)
  if (answers.length < left.length || answers.some(({ galera }) => galera?.hasQuorum)) return []
  const isMinority = left.length * 2 < servers.length
  const cause = causeOf(MAJORITY_IN_ONE_ZONE, {
    reason: `Without ${zone}, Galera has no majority. It refuses reads and writes on ${namesOf(left)}.`,
    fix: (isMinority ? '' : OTHER_VOTES) + spreadFix(servers, owners),
  })
  // Otherwise the members may only have lost one another for a moment.
  return [isMinority ? { ...cause, isFinal: true } : cause]
}
