import { Aws } from '../../cluster/aws/aws.ts'
import { reachesNodes } from '../../faults/reach.ts'
import { Cluster, orAbsent } from '../../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { CustomFault } from '../../base/model/custom-fault.ts'
import type { ExistingDatabase } from '../../base/model/existing-database.ts'
import { CONSENT, DEFAULT_RULES, type SafetyRules } from '../../base/model/safety-rules.ts'
import { FAULT_NAMES, type FaultName } from '../../base/model/scenario.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import type { StartedTarget } from '../../cluster/targets/target.ts'
import { autoscalerNotes, autoscalersOf, repairedGroupsOf } from './judges/autoscalers.ts'
import { initCommand, isRefusal, readConsent } from './consent.ts'
import type { Request } from './facts.ts'
import { limitsInWords, withLimits } from './judges/fault-limits.ts'
import { forbiddenFaults } from './judges/forbidden-faults.ts'
import { architectureNotes, judgeArchitecture } from './judges/architecture.ts'
import {
  judgeCustomConsent,
  judgeCustomRights,
  judgePatched,
  readPatched,
} from './judges/custom-faults.ts'
import { judgeClients, judgeDatabases, judgeReach, readExisting } from './judges/existing.ts'
import { judgeFargate } from './judges/fargate.ts'
import { judgeHarness, judgeHarnessPatched } from './judges/harness.ts'
import { judgeLosses } from './judges/losses.ts'
import { judgeNamespace } from './judges/namespace.ts'
import { judgeNeighbours } from './judges/neighbours.ts'
import { judgeOtherDatabases } from './judges/other-databases.ts'
import { judgeProduction } from './judges/production.ts'
import { judgePulls } from './judges/pulls.ts'
import { judgeConsented, judgeExpected, judgeScope } from './judges/scope.ts'
import { switchoverNotes } from './judges/switchover.ts'
import { judgeStorage } from './judges/storage.ts'
import { judgeRights } from './rights/judge-rights.ts'
import { judgeMembers } from './neighbours/judge-members.ts'
import { idleLossNotes, notesOf, pluginNotes } from './notes.ts'
import { evictingFaults, judgeOutages, type OutageOptions } from './outage/judge-outages.ts'
import { readOutageFacts } from './outage/outage-facts.ts'
import type { OutageLimit } from './outage/outage-limit.ts'
import { readCluster } from './read-cluster.ts'
import { asError } from './refusal.ts'
import type { Refusal } from '../../base/model/refusal.ts'
import { nodesIn, scopedZones, scopeOf } from '../../cluster/targets/scope.ts'
import { onlyDnsZone, whereHelpersRun } from './judges/where-helpers-run.ts'
import {
  askAws,
  isFailure,
  judgeAccountAsMeant,
  lookAtAccount,
  readLimits,
  readSubnets,
} from './ask-aws.ts'
import { judgeOwnPods } from './judges/own-pods.ts'
import { judgeVersion } from './judges/version.ts'

export interface PreflightOptions extends OutageOptions {
  readonly rules?: SafetyRules
  /** Faults of the chosen scenarios; `consented`: all that the consent allows. */
  readonly faults: readonly FaultName[] | 'consented'
  /** Those that are left once scenarios are skipped on the nodes in scope. Default: the possible ones. */
  readonly faultsOn?: (target: TargetDescription) => readonly FaultName[]
  /** If one of these faults is not allowed, its scenarios are skipped and the run is not refused. */
  readonly optional?: readonly FaultName[]
  /** The definitions of the chosen scenarios' custom faults. */
  readonly customFaults?: readonly CustomFault[]
  /** The longest time that the run may take, in milliseconds. */
  readonly plannedMs: number
  /** Reads the manifests that the run deploys. */
  readonly manifests: () => Promise<readonly ManifestObject[]>
  /** The running databases that it tests. */
  readonly existing?: readonly ExistingDatabase[]
  /** Whether to try the faults' calls; default yes. The doctor tries each right by itself. */
  readonly triesCalls?: boolean
  /** Milliseconds since 1970; for tests. */
  readonly nowEpochMs?: number
}

/** The results, and the part of the target that a run may touch. */
export interface Inspection {
  /** Contains only the zones and nodes in scope. If there are none, it has all. */
  readonly description: TargetDescription
  readonly refusals: readonly Refusal[]
  /** Facts that are good to know; one sentence each. */
  readonly notes: readonly string[]
  /** For how long the faults may take nodes away, if there is a limit. */
  readonly outageLimit?: OutageLimit | undefined
}

/**
 * Checks a shared target before anything is changed. Is it the intended one? Does it consent? Who
 * owns it? Is it production? Would anything on it disturb a run? It only reads: access reviews and
 * dry runs change nothing.
 *
 * @throws errors that are no refusals, for example a lost connection
 */
export async function inspectTarget(
  { description, clusterUid, eks }: StartedTarget,
  options: PreflightOptions,
): Promise<Inspection> {
  const { kubeconfig, context, namespace } = description
  const { rules = DEFAULT_RULES, plannedMs, existing = [], customFaults = [] } = options
  const refused = (refusals: readonly Refusal[]): Inspection => ({
    description,
    refusals,
    notes: [],
  })
  const cluster = await Cluster.connect({ kubeconfig, context })
  const asked = options.faults === 'consented' ? (rules.faults ?? FAULT_NAMES) : options.faults
  const request: Request = { rules, faults: asked, plannedMs, eksName: eks?.clusterName }
  const meant = judgeExpected(request, {
    context,
    cluster: eks?.clusterName,
    region: description.aws?.region,
    account: eks?.account,
  })
  // If this is another target than the intended one, nothing more is asked.
  if (meant.length > 0) return refused(meant)
  const manifests = await options.manifests()
  const place = namespace.startsWith('<') ? undefined : namespace
  const init = initCommand(description, existing)
  const rights = await judgeRights(cluster, place, manifests, existing, init)
  if (rights.length > 0)
    return refused([...(await judgeBareConsent(cluster, context, clusterUid, init)), ...rights])
  const customRights = await judgeCustomRights(cluster, customFaults, place)
  const facts = {
    ...(await readCluster(cluster, description, clusterUid, manifests)),
    existing: await readExisting(cluster, existing),
    patched: customRights.length > 0 ? [] : await readPatched(cluster, customFaults),
  }
  const consent = readConsent(facts.consent, clusterUid, context, init)
  const aws = description.aws && new Aws(description.aws)
  try {
    const account = await lookAtAccount(aws, description, cluster, request)
    const known = isFailure(account) ? undefined : account
    const wanted = {
      ...request,
      faults:
        options.faults === 'consented' && !isRefusal(consent)
          ? asked.filter((fault) => consent.faults.includes(fault))
          : asked,
      eksName: known?.eksName ?? request.eksName,
    }
    const groups = rules.nodeGroups ?? (isRefusal(consent) ? ['*'] : consent.nodeGroups)
    const zones = scopedZones(description, facts.nodes, groups, known?.instances)
    const nodes = nodesIn(facts.nodes, zones)
    const owned = isFailure(account)
      ? account.refusals
      : judgeAccountAsMeant(wanted, facts, zones, account, options)
    const forbidden = await forbiddenFaults(wanted, options, async (one) => {
      const unallowed = isRefusal(consent) ? [] : judgeConsented(one, consent)
      if (unallowed.length > 0 || !aws || !known || owned.length > 0) return unallowed
      const { refusals = [], shared } = await readSubnets(aws, cluster, one, {
        ...description,
        zones,
      })
      // A partition of a shared subnet's nodes makes no call to AWS.
      if (refusals.length > 0 || shared !== undefined) return refusals
      return askAws(aws, one, description, zones, known, options, () => undefined)
    })
    const { refusals: unread = [], ...limits } =
      aws && known && owned.length === 0
        ? await readLimits(
            aws,
            cluster,
            { ...wanted, faults: wanted.faults.filter((fault) => !forbidden[fault]) },
            { ...description, zones },
            {
              nodes,
              instances: known.instances,
              nodeGroups: known.eks?.nodeGroups ?? [],
              consent: isRefusal(consent) ? {} : consent,
              groups,
            },
          )
        : {}
    const repairedGroups = repairedGroupsOf(nodes, known)
    const outageFacts = {
      ...facts,
      target: { ...description, zones: isRefusal(consent) ? [] : zones, repairedGroups },
      existing,
      consent: facts.consent?.data,
    }
    const impossible = {
      ...description.impossible,
      ...evictingFaults(outageFacts, wanted.faults),
      ...limits.impossible,
      ...forbidden,
    }
    const limited: TargetDescription = {
      ...withLimits(description, limits),
      ...(repairedGroups.length > 0 && { repairedGroups }),
      ...(Object.keys(impossible).length === 0 ? {} : { impossible }),
    }
    const faults =
      options.faultsOn?.(limited) ?? wanted.faults.filter((fault) => !limited.impossible?.[fault])
    const named = { ...wanted, faults }
    const scope = scopeOf(facts.nodes, zones, {
      nodeGroups: groups,
      maxBlastRadius: rules.maxBlastRadius,
      autoscalers: reachesNodes(faults) ? autoscalersOf(facts, known) : [],
    })
    const allowed = isRefusal(consent)
      ? [consent]
      : [
          ...judgeDatabases(existing, consent),
          ...judgeConsented(named, consent),
          ...judgeCustomConsent(customFaults, consent),
        ]
    // If this answer is wrong, the later ones mean nothing.
    const isStrangeScope = allowed.some(({ check }) => check === 'node groups')
    const unchecked: string[] = []
    const production = judgeProduction(
      { ...named, rules: { ...rules, nodeGroups: groups } },
      facts,
      zones,
      known,
    )
    // Nothing logs in to a database that may not be tested.
    const mayLogIn = allowed.length + owned.length + production.length === 0
    const losses = await judgeLosses(cluster, mayLogIn ? existing : [], faults)
    const others = await judgeOtherDatabases(cluster, {
      faults: mayLogIn ? faults : [],
      zones,
      existing,
    })
    const outages = judgeOutages(outageFacts, faults, options)
    const members = await judgeMembers(cluster, outageFacts, faults, { ...options, existing })
    const versions = judgeVersion(manifests, description.kubernetesVersion)
    const refusals = [
      ...allowed,
      ...customRights,
      ...judgePatched(facts.patched, facts.existing),
      ...owned,
      ...unread,
      ...production,
      ...losses.refusals,
      ...(isStrangeScope ? [] : judgeScope(named, facts, zones, scope, known?.instances)),
      ...(isStrangeScope ? [] : judgeReach(facts.existing, zones)),
      ...judgeHarness(named, facts, zones),
      ...judgeHarnessPatched(facts),
      ...(isRefusal(consent) ? [] : judgeNeighbours(named, facts, zones, consent)),
      ...others.refusals,
      ...outages.refusals,
      ...members.refusals,
      ...judgeArchitecture(manifests, nodes),
      ...(existing.length > 0 && manifests.length === 0 ? [] : judgeStorage(named, facts)),
      ...judgeFargate(facts, known),
      ...judgeNamespace(facts),
      ...judgePulls(facts),
      ...(isRefusal(consent)
        ? []
        : await judgeOwnPods(
            cluster,
            { ...limited, zones, scope },
            { faults, existing, manifests },
          )),
      ...versions.refusals,
      ...(await judgeClients(cluster, description, existing)),
      ...(aws && known && owned.length + unread.length === 0
        ? await askAws(aws, named, limited, zones, known, options, (text) => unchecked.push(text))
        : []),
    ]
    const dnsZone = onlyDnsZone(facts)
    return {
      description:
        isRefusal(consent) || zones.length === 0
          ? limited
          : {
              ...limited,
              ...(description.aws && known
                ? { aws: { ...description.aws, account: known.identity.account } }
                : {}),
              ...(dnsZone === undefined ? {} : { onlyDnsZone: dnsZone }),
              zones,
              scope: { ...scope, namespaces: consent.namespaces },
            },
      refusals,
      outageLimit: outages.limit,
      notes: [
        ...notesOf(isRefusal(consent) ? undefined : groups, zones, known),
        ...(isRefusal(consent) ? [] : idleLossNotes(facts.consent?.data ?? {})),
        ...(isRefusal(consent) ? [] : switchoverNotes(facts.consent?.data ?? {}, existing)),
        ...limitsInWords({ ...limits, impossible }),
        ...outages.notes,
        ...members.notes,
        ...autoscalerNotes(scope, nodes, known),
        ...architectureNotes(nodes),
        ...versions.notes,
        ...unchecked,
        ...losses.notes,
        ...others.notes,
        ...whereHelpersRun(facts),
        ...pluginNotes(facts.pluginPolicies),
      ],
    }
  } finally {
    await aws?.close()
  }
}

/** The lab belongs to the run, but a database that already runs on it does not. */
export async function inspectLab(
  description: TargetDescription,
  existing: readonly ExistingDatabase[],
  faults: readonly FaultName[],
  customFaults: readonly CustomFault[] = [],
  options: OutageOptions = {},
): Promise<Inspection> {
  if (existing.length + customFaults.length === 0 && !reachesNodes(faults)) {
    return { description, refusals: [], notes: [] }
  }
  const cluster = await Cluster.connect(description)
  const patched = await readPatched(cluster, customFaults)
  const unpatchable =
    patched.length === 0 ? [] : judgePatched(patched, await readExisting(cluster, existing))
  const { refusals, notes } = await judgeLosses(cluster, existing, faults)
  const others = await judgeOtherDatabases(cluster, { faults, zones: description.zones, existing })
  const facts = await readOutageFacts(cluster, { target: description, existing })
  const impossible = { ...description.impossible, ...evictingFaults(facts, faults) }
  const possible = faults.filter((fault) => !impossible[fault])
  const outages = judgeOutages(facts, possible, options)
  const members = await judgeMembers(cluster, facts, possible, { ...options, existing })
  return {
    description:
      Object.keys(impossible).length === 0 ? description : { ...description, impossible },
    refusals: [
      ...unpatchable,
      ...refusals,
      ...others.refusals,
      ...outages.refusals,
      ...members.refusals,
    ],
    notes: [
      ...notes,
      ...others.notes,
      ...limitsInWords({ impossible }),
      ...outages.notes,
      ...members.notes,
    ],
    outageLimit: outages.limit,
  }
}

/**
 * Refuses a target that may not be touched.
 *
 * @returns the target with only the zones and nodes in scope, and notes for the record
 * @throws PreflightError with the first refusal and its remedy
 */
export async function clearTarget(
  started: StartedTarget,
  options: PreflightOptions,
): Promise<Inspection> {
  const inspection = await inspectTarget(started, options)
  const { refusals } = inspection
  if (refusals.length > 0) throw asError(refusals, started.description)
  return inspection
}

/** Checks only the consent, for a cluster where the user may read nothing else. */
async function judgeBareConsent(
  cluster: Cluster,
  context: string,
  clusterUid: string,
  init: string,
): Promise<Refusal[]> {
  try {
    const found = await orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))
    const consent = readConsent(found, clusterUid, context, init)
    return isRefusal(consent) ? [consent] : []
  } catch {
    // The missing right to read it is already reported.
    return []
  }
}
