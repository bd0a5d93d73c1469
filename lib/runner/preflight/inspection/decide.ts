import type { Refusal } from '../../../base/model/refusal.ts'
import type { TargetDescription } from '../../../base/model/target.ts'
import { notesOnTolerated } from '../../../cluster/targets/tolerated.ts'
import { isRefusal } from '../consent.ts'
import { architectureNotes, judgeArchitecture } from '../judges/architecture.ts'
import { autoscalerNotes } from '../judges/autoscalers.ts'
import { judgePatched } from '../judges/custom-faults.ts'
import { judgeReach } from '../judges/existing.ts'
import { judgeFargate } from '../judges/fargate.ts'
import { limitsInWords } from '../judges/fault-limits.ts'
import { judgeHarness, judgeHarnessPatched } from '../judges/harness.ts'
import { judgeNamespace, namespaceNotes } from '../judges/namespace.ts'
import { judgeNeighbours } from '../judges/neighbours.ts'
import { judgePulls } from '../judges/pulls.ts'
import { judgeScope } from '../judges/scope.ts'
import { judgeStorage } from '../judges/storage.ts'
import { switchoverNotes } from '../judges/switchover.ts'
import { judgeVersion } from '../judges/version.ts'
import { onlyDnsZone, whereHelpersRun } from '../judges/where-helpers-run.ts'
import { judgeWholeCluster } from '../judges/zonal-shift.ts'
import { idleLossNotes, notesOf, pluginNotes } from '../notes.ts'
import { judgeOutages, type OutageOptions } from '../outage/judge-outages.ts'
import type { Inspection } from './options.ts'
import type { Permission } from './permit.ts'
import type { Probes } from './probe.ts'
import type { SiteLimits } from './read-fault-limits.ts'
import type { Site } from './read-site.ts'

/** All refusals and notes, the most basic ones first. It reads nothing. */
export function decide(
  site: Site,
  { unread }: SiteLimits,
  permission: Permission,
  { losses, others, members, dryRuns, unchecked, webhooks }: Probes,
  options: OutageOptions,
): Inspection {
  const { facts, consent, account, existing, manifests, groups, zones, nodes } = site
  const { request, scope } = permission
  const outages = judgeOutages(permission.outageFacts, request.faults, options)
  const versions = judgeVersion(manifests, site.description.kubernetesVersion)
  const consentData = facts.consent?.data ?? {}
  return {
    description: targetInScope(site, permission),
    refusals: [
      ...permission.unconsented,
      ...site.customRights,
      ...judgePatched(facts.patched, facts.existing),
      ...site.accountRefusals,
      ...unread,
      ...permission.production,
      ...judgeWholeCluster(request, facts, zones, account),
      ...losses.refusals,
      ...scopeRefusals(site, permission),
      ...judgeHarness(request, facts, zones),
      ...judgeHarnessPatched(facts),
      ...(isRefusal(consent) ? [] : judgeNeighbours(request, facts, zones, consent)),
      ...others.refusals,
      ...outages.refusals,
      ...members.refusals,
      ...judgeArchitecture(manifests, nodes),
      ...(zones.length === 0 || (existing.length > 0 && manifests.length === 0)
        ? []
        : judgeStorage(request, facts, groups)),
      ...judgeFargate(facts, account),
      ...judgeNamespace(facts),
      ...judgePulls(facts),
      ...versions.refusals,
      ...dryRuns,
    ],
    consent: facts.consent?.data,
    consentUid: facts.consent?.metadata?.uid,
    outageLimit: outages.limit,
    notes: [
      ...notesOf(isRefusal(consent) ? undefined : groups, zones, account),
      ...(isRefusal(consent) ? [] : idleLossNotes(consentData)),
      ...(isRefusal(consent) ? [] : switchoverNotes(consentData, existing)),
      ...notesOnTolerated(
        isRefusal(consent) ? [] : (consent.tolerateTaintsOf ?? []),
        nodes,
        facts.nodes,
        account?.instances,
      ),
      ...limitsInWords(permission.limits),
      ...outages.notes,
      ...members.notes,
      ...autoscalerNotes(scope, nodes, account),
      ...architectureNotes(nodes),
      ...versions.notes,
      ...unchecked,
      ...losses.notes,
      ...others.notes,
      ...whereHelpersRun(facts),
      ...webhooks,
      ...namespaceNotes(facts),
      ...pluginNotes(facts.pluginPolicies),
    ],
  }
}

function scopeRefusals(
  { facts, zones, account }: Site,
  { request, scope, unconsented }: Permission,
): Refusal[] {
  // If the node groups are wrong, these answers mean nothing.
  if (unconsented.some(({ check }) => check === 'node groups')) return []
  return [
    ...judgeScope(request, facts, zones, scope, account?.instances),
    ...judgeReach(facts.existing, zones),
  ]
}

function targetInScope(
  { description: { aws }, facts, consent, account, zones }: Site,
  { target, scope }: Permission,
): TargetDescription {
  if (isRefusal(consent) || zones.length === 0) return target
  const dnsZone = onlyDnsZone(facts)
  const clusterArn = account?.eks?.cluster.arn
  return {
    ...target,
    ...(aws &&
      account && {
        aws: {
          ...aws,
          account: account.identity.account,
          ...(clusterArn !== undefined && { clusterArn }),
        },
      }),
    ...(dnsZone !== undefined && { onlyDnsZone: dnsZone }),
    zones,
    scope: { ...scope, namespaces: consent.namespaces },
  }
}
