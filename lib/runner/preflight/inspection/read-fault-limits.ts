import type { Refusal } from '../../../base/model/refusal.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import { isOfAutoMode } from '../../../cluster/kube/autoscalers.ts'
import { AUTO_MODE_RIGHTS } from '../rights/auto-mode-rights.ts'
import { missingVerbs } from '../rights/missing-rights.ts'
import { RESTORED_VOLUMES } from '../rights/needed-rights.ts'
import { askAws, readLimits, readSubnets } from '../ask-aws.ts'
import { isRefusal } from '../consent.ts'
import type { FaultLimits } from '../judges/fault-limits.ts'
import { forbiddenFaults } from '../judges/forbidden-faults.ts'
import { judgeConsented } from '../judges/scope.ts'
import type { PreflightOptions } from './options.ts'
import type { Connections, Site } from './read-site.ts'
import { awaitsFirstNode } from '../../../cluster/targets/growth.ts'

/** What keeps some faults from a site. */
export interface SiteLimits {
  /** The optional faults that the consent or the user's rights rule out. */
  readonly forbidden: TargetDescription['impossible']
  readonly ofNodes: FaultLimits
  /** Why the nodes' limits could not be read. */
  readonly unread: readonly Refusal[]
}

export async function readFaultLimits(
  { cluster, aws }: Connections,
  site: Site,
  options: PreflightOptions,
): Promise<SiteLimits> {
  const { description, request, consent, account, zones, nodes, groups } = site
  const mayAskAws = aws && account && site.accountRefusals.length === 0
  const inScope = { ...description, zones: zones.filter((zone) => !awaitsFirstNode(zone)) }
  const forbidden = await forbiddenFaults(request, options, async (one) => {
    const unallowed = isRefusal(consent) ? [] : judgeConsented(one, consent)
    if (unallowed.length > 0 || !mayAskAws) return unallowed
    const { refusals = [], shared } = await readSubnets(aws, cluster, one, inScope)
    // A partition of a shared subnet's nodes makes no call to AWS.
    if (refusals.length > 0 || shared !== undefined) return refusals
    return askAws(aws, one, description, zones, account, options, () => undefined)
  })
  if (!mayAskAws) return { forbidden, ofNodes: {}, unread: [] }
  const left = { ...request, faults: request.faults.filter((fault) => !forbidden[fault]) }
  const { refusals: unread = [], ...ofNodes } = await readLimits(aws, cluster, left, inScope, {
    nodes,
    instances: account.instances,
    nodeGroups: account.eks?.nodeGroups ?? [],
    consent: isRefusal(consent)
      ? {}
      : {
          ...consent,
          faults: consent.faults.filter((one) => request.rules.faults?.includes(one) ?? true),
        },
    mayDeleteNodes:
      !nodes.some((node) => isOfAutoMode(node)) ||
      (await missingVerbs(cluster, AUTO_MODE_RIGHTS.termination, undefined)).length === 0,
    mayMakeVolumes:
      !left.faults.includes('restore-volume') ||
      (await missingVerbs(cluster, RESTORED_VOLUMES, undefined)).length === 0,
    groups,
    growing: site.growing,
    deployments: site.facts.deployments,
  })
  return { forbidden, ofNodes, unread }
}
