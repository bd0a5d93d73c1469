import { isAmong } from '../../../base/model/built-in-faults.ts'
import { nodesHit, reachesNodes } from '../../../faults/reach.ts'
import { takesRunPods } from '../../../cluster/manifests/transform/in-scope.ts'
import { isAutoModeGroup } from '../../../base/model/auto-mode.ts'
import { CUSTOM_FAULT } from '../../../base/model/custom-fault.ts'
import type { Scope, Zone } from '../../../base/model/target.ts'
import { EDIT_CONSENT } from '../../../base/model/safety-rules.ts'
import { allowsGroup, type Consent, initCommand } from '../consent.ts'
import type { ClusterFacts, Request } from '../facts.ts'
import type { InstanceFact } from '../../../cluster/targets/read-instances.ts'
import type { Refusal } from '../../../base/model/refusal.ts'
import { groupsOf, isWithoutInstance, openOutsiders } from '../../../cluster/targets/scope.ts'
import { shellWord } from '../../../base/std/shell-word.ts'

/** Whether the target is the one that the settings name. */
export function judgeExpected(
  { rules: { expected } }: Request,
  found: {
    readonly context: string
    readonly cluster?: string | undefined
    readonly region?: string | undefined
    readonly account?: string | undefined
  },
): Refusal[] {
  const words = ['context', 'cluster', 'region', 'account'] as const
  return words.flatMap((word): Refusal[] => {
    const [wanted, is] = [expected[word], found[word]]
    if (wanted === undefined || is === undefined || wanted === is) return []
    const what = word === 'context' ? 'The context' : `The ${word} of context ${found.context}`
    return [
      {
        check: word,
        text: `${what} is ${is}, but the settings are for ${wanted}.`,
        todo:
          word === 'context'
            ? `Name --context ${shellWord(wanted)}, or another file: --config FILE.`
            : `kubectl config get-contexts shows which context is which cluster; or name other settings with --config FILE.`,
      },
    ]
  })
}

/** Whether the consent and the settings allow all requested node groups and faults. */
export function judgeConsented({ rules, faults }: Request, consent: Consent): Refusal[] {
  const { nodeGroups: allowed } = consent
  const strangers = (rules.nodeGroups ?? []).filter((group) => !allowsGroup(allowed, group))
  // `judgeCustomConsent` checks each custom fault.
  const unallowed = faults.filter(
    (fault) => fault !== CUSTOM_FAULT && !consent.faults.includes(fault),
  )
  const unsettled = faults.filter((fault) => rules.faults && !isAmong(rules.faults, fault))
  return [
    ...(strangers.length === 0
      ? []
      : [
          {
            check: 'node groups',
            text: `The consent does not name the node ${plural('group', strangers)} ${strangers.join(', ')}; it names ${allowed.join(', ')}.`,
            todo: strangers.some((group) => isAutoModeGroup(group))
              ? `A pool of Auto Mode needs its whole name in the consent, and * doesn't include it: ${EDIT_CONSENT}.`
              : `${EDIT_CONSENT} adds what its owner allows; --node-groups ${shellWord(allowed.join(','))} leaves the rest alone.`,
          },
        ]),
    ...(unallowed.length === 0
      ? []
      : [
          {
            check: 'faults',
            text: `The consent does not allow the ${plural('fault', unallowed)} ${unallowed.join(', ')}.`,
            todo: `${EDIT_CONSENT} adds what its owner allows; npx zonefall list shows scenarios that don't need it.`,
          },
        ]),
    ...(unsettled.length === 0
      ? []
      : [
          {
            check: 'faults',
            text: `The settings do not allow the ${plural('fault', unsettled)} ${unsettled.join(', ')}.`,
            todo: 'Add to "faults" in zonefall.config.ts, or choose other scenarios: npx zonefall list',
          },
        ]),
  ]
}

const EMPTY_POOL =
  'A run fills an empty NodePool if "addNodesTo" names it, and its role has the RBAC that init writes for it. '

/** Whether there are nodes left to break, and whether something would replace them. */
export function judgeScope(
  { rules, faults }: Request,
  { nodes, target: { context, kind } }: Pick<ClusterFacts, 'nodes' | 'target'>,
  zones: readonly Zone[],
  scope: Scope,
  instances: readonly InstanceFact[] = [],
): Refusal[] {
  const { nodeGroups: groups } = scope
  if (zones.length === 0) {
    const there = [...new Set(nodes.flatMap((node) => groupsOf(node, instances)))]
    const hasPool = groups.some((group) => group.startsWith('karpenter/') || isAutoModeGroup(group))
    const lackInstances = nodes.length > 0 && nodes.every((node) => isWithoutInstance(node))
    const remedy = lackInstances
      ? 'eksctl create nodegroup --cluster NAME --managed creates nodes that faults can stop.'
      : there.length > 0
        ? `Node groups in the cluster: ${there.join(', ')}; ${EDIT_CONSENT}`
        : nodes.length === 0
          ? `${initCommand({ context, kind }, [])} writes a consent with the cluster's NodePools.`
          : `Any label of the nodes can be a group, as KEY=VALUE: ${EDIT_CONSENT}`
    return [
      {
        check: 'node groups',
        text: lackInstances
          ? `All nodes of context ${context} are Fargate's or hybrid nodes, so faults can't hit them.`
          : `No node of context ${context} with a zone is in the node ${plural('group', groups)} ${groups.join(', ')}.`,
        todo: `${hasPool ? EMPTY_POOL : ''}${remedy}`,
      },
    ]
  }
  const outsiders = reachesNodes(faults)
    ? openOutsiders(nodes, zones, scope.tolerated).filter((node) => takesRunPods(node, scope))
    : []
  const hit = nodesHit(
    faults,
    zones.map((zone) => zone.nodes.length),
  )
  return [
    ...(outsiders.length === 0
      ? []
      : [
          {
            check: 'node groups',
            text: `Nodes that are not in scope would take the pods of a lost zone, because no label of a node group tells them apart: ${outsiders.map((node) => `${node.metadata?.name} (${groupsOf(node, instances).join(', ') || 'in no group'})`).join(', ')}.`,
            todo: 'Use a cluster whose nodes are all in scope, or give the nodes in scope a label and name it as their group: KEY=VALUE. If these nodes are yours alone, a NoSchedule taint keeps the pods off them.',
          },
        ]),
    ...(hit <= rules.maxBlastRadius
      ? []
      : [
          {
            check: 'blast radius',
            text: `One fault would hit up to ${hit} nodes at once, more than the ${rules.maxBlastRadius} of --max-blast-radius.`,
            todo: `Add --max-blast-radius ${hit} if that is intended, or narrow the scope with --node-groups.`,
          },
        ]),
  ]
}

export function plural(word: string, items: readonly unknown[]): string {
  return items.length === 1 ? word : `${word}s`
}
