import { ZONE_LABEL, zoneOfNode } from '../../cluster/kube/volume-affinity.ts'
import { zonesOf } from '../../base/model/topology.ts'
import { sharedLabels } from '../topology/fixes.ts'
import { findNode } from '../topology/other-node.ts'
import { managementOf } from '../topology/management.ts'
import type { Member } from '../topology/parts.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'
import { spreadObstacle } from '../topology/spread.ts'
import { zonesText } from './findings.ts'

export const ACCEPT_SINGLE_POD =
  'If it may stop, say so in its metadata:\nannotations:\n  zonefall.io/accept-single-pod: It may stop until its zone is back.'

export const SINGLE_POD: Rule = {
  id: 'single-pod',
  needsOnlyPlaces: true,
  severity: 'high',
  summary: 'The database has only one pod. Medium if that pod can start in another zone.',
  find(subject) {
    const { name, members, reading } = subject
    const [only] = members
    if (only === undefined || members.length > 1) return []
    const zones = zonesOf(members)
    const { to, obstacle } = moveOf(only, subject)
    const next = to
      ? ` It can start in ${to} once Kubernetes has given up its node.`
      : obstacle
        ? ` It can't start elsewhere: ${obstacle}.`
        : only.volumeZones?.length === 1
          ? ' It waits for that zone, because its volume is there.'
          : ''
    return [
      {
        severity: to ? 'medium' : 'high',
        reason: `${name} has one pod, so it is down without ${zonesText(subject.topology, zones) || 'its zone'}.${next}`,
        fix:
          reading.fixes?.replicate ??
          `Set up replication with failover to other zones: more pods alone copy no data. ${ACCEPT_SINGLE_POD}`,
        zones,
        effect: 'outage',
      },
    ]
  },
}

/** Rules about whether a lost pod comes back, and about drains. */
export const RECOVERY_RULES: readonly Rule[] = [
  SINGLE_POD,
  {
    id: 'no-room-elsewhere',
    severity: 'low',
    isSurveyOnly: true,
    summary: "A pod's volumes could follow it to another zone, but no node there can take it.",
    find: (subject) =>
      firstOf(subject.members, (member) => {
        const { obstacle } = moveOf(member, subject)
        if (obstacle === undefined) return undefined
        return {
          reason: `Without ${member.zone}, ${member.name} stays Pending: ${obstacle}.`,
          fix: `Add a node there, or check that an autoscaler would. This shows what is taken:\nkubectl describe nodes -l '${ZONE_LABEL} in (${otherZones(member, subject).join(',')})'`,
          zones: zonesOf([member]),
        }
      }),
  },
  {
    id: 'spread-blocks-move',
    severity: 'low',
    summary:
      "A pod's volumes could follow it to another zone, but `minDomains` or another rule about zones forbids it.",
    find: (subject) =>
      firstOf(subject.members, (member) => {
        const left = otherZones(member, subject)
        const obstacle = left.length > 0 ? spreadObstacle(member, subject.members, left) : undefined
        if (obstacle === undefined) return undefined
        return {
          reason: `The pod of ${subject.name} that is lost with a zone stays Pending, although its volumes could move: ${obstacle}.`,
          fix: 'Leave it so if the other pods can carry the load: a pod that moves stays in its new zone, which may then have a majority. To let it move, use a spread constraint without minDomains, and with:\nnodeTaintsPolicy: Honor',
        }
      }),
  },
  {
    id: 'volume-zone-unknown',
    severity: 'low',
    isDoubt: true,
    summary:
      'A volume names no zone. It may be regional, or in one zone, as EFS One Zone and most NFS servers are.',
    find: ({ name, members }) =>
      firstOf(members, ({ volumes }) => {
        const volume = volumes.find(
          ({ spec }) => spec?.nodeAffinity?.required === undefined && !spec?.hostPath,
        )
        if (volume === undefined) return undefined
        const efs =
          "\naws efs describe-file-systems --query 'FileSystems[].[FileSystemId,AvailabilityZoneName]'"
        return {
          reason: `The zone of the volumes of ${name} is unknown. If their storage is in one zone, all pods stop with it.`,
          fix: `Check that the storage is regional, or give each pod a disk in its own zone.${volume.spec?.csi?.driver === 'efs.csi.aws.com' ? efs : ''}`,
        }
      }),
  },
  {
    id: 'no-other-node',
    severity: 'low',
    isSurveyOnly: true,
    summary: "If a pod's node fails, no other node can take the pod.",
    find: ({ outlook }) =>
      outlook.withoutOtherNode.slice(0, 1).map(({ pod, why }) => ({
        reason: `If its node fails, ${pod} has no other to go to: ${why}.`,
        fix: 'Keep a spare node in each zone, or check that an autoscaler would add one in the zone of the volume.',
      })),
  },
  {
    id: 'no-disruption-budget',
    severity: 'low',
    summary: 'No PodDisruptionBudget keeps a drain from evicting several pods at once.',
    find({ name, reading, members, around }) {
      if (
        members.length < 2 ||
        reading.operatorBudgets ||
        around.view.forbidden.includes('poddisruptionbudgets')
      )
        return []
      if (members.some(({ pod }) => pod && around.budgetsOf(pod).length > 0)) return []
      // An empty selector would hold all pods of the namespace.
      const labels = [members, members.slice(0, 1)]
        .map(sharedLabels)
        .find((one) => Object.keys(one).length > 0)
      if (labels === undefined) return []
      return [
        {
          reason: `${name} has no PodDisruptionBudget, so a drain may evict several of its pods at once.`,
          fix: `Add to its namespace:\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata:\n  name: ${name}\nspec:\n  maxUnavailable: 1\n  selector:\n    matchLabels: ${JSON.stringify(labels)}`,
        },
      ]
    },
  },
  {
    id: 'budget-blocks-drain',
    severity: 'low',
    isSurveyOnly: true,
    summary: 'A PodDisruptionBudget lets no pod go, or a pod has two budgets.',
    find(database) {
      const { name, reading, outlook, around } = database
      const budgets = outlook.drainBlockedBy.filter(
        (budget) => !reading.operatorBudgets?.includes(budget),
      )
      if (budgets.length === 0) return []
      return [
        {
          reason: `A drain waits, because PodDisruptionBudget ${budgets.join(' and ')} lets no pod of ${name} go.`,
          fix: managementOf(database, around)
            ? "Get all pods ready first. If the operator made that budget, change it only through the operator's object or settings, because the operator restores it."
            : 'Get all pods ready first. Then keep one budget for them, with this in place of minAvailable:\nmaxUnavailable: 1',
        },
      ]
    },
  },
]

function firstOf(
  members: readonly Member[],
  find: (member: Member) => Finding | undefined,
): Finding[] {
  for (const member of members) {
    const finding = find(member)
    if (finding) return [finding]
  }
  return []
}

/** The other zones that a pod's volumes are known to allow. */
function otherZones(
  { zone, volumeZones, template, tiedTo }: Member,
  { around }: Subject,
): string[] {
  if (zone === undefined || tiedTo !== null || around.view.isPlanned) return []
  const hasClaims = template.spec?.volumes?.some(
    ({ persistentVolumeClaim }) => persistentVolumeClaim,
  )
  return (volumeZones ?? (hasClaims ? [] : around.nodes.zones)).filter(
    (other) => other !== zone && other !== '',
  )
}

/** Where a pod starts without its zone, or why it doesn't. Neither, if its volumes can't move. */
function moveOf(member: Member, subject: Subject): { to?: string | undefined; obstacle?: string } {
  const zones = otherZones(member, subject)
  const { nodes } = subject.around
  if (member.pod === undefined || zones.length === 0 || nodes.zones.length === 0) return {}
  const { node, refusals } = findNode(member.pod, member.volumes, nodes, (one) =>
    zones.includes(zoneOfNode(one) ?? ''),
  )
  if (node) return { to: zoneOfNode(node) }
  return {
    obstacle:
      refusals === ''
        ? `it has no node in ${zones.join(' or ')}`
        : `the nodes in ${zones.join(' and ')} have ${refusals}`,
  }
}
