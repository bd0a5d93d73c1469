import { Aws } from '../../aws/aws.ts'
import { faultNamed } from '../../faults/index.ts'
import { reachesNodes } from '../../faults/reach.ts'
import { Cluster, explainApiError, orAbsent } from '../../kube/cluster.ts'
import type { ManifestObject } from '../../kube/manifests.ts'
import { whyNoRootPods } from '../../kube/root-pod.ts'
import { PreflightError } from '../../model/errors.ts'
import type { ExistingDatabase } from '../../model/existing-database.ts'
import { DEFAULT_RULES, type SafetyRules } from '../../model/safety-rules.ts'
import { FAULT_NAMES, type FaultName } from '../../model/scenario.ts'
import type { AwsAccess, TargetDescription, Zone } from '../../model/target.ts'
import type { StartedTarget } from '../../targets/target.ts'
import { ownFile } from '../../std/installation.ts'
import { autoscalerNotes, autoscalersOf } from './autoscalers.ts'
import { CONSENT, isRefusal, readConsent } from './consent.ts'
import type { AccountFacts, ClusterFacts, Request } from './facts.ts'
import { type FaultLimits, faultLimits, type LimitFacts, limitsInWords } from './fault-limits.ts'
import { forbiddenFaults } from './forbidden-faults.ts'
import { judgeAccount, judgeAwsError } from './judge-account.ts'
import { architectureNotes, judgeArchitecture } from './judge-architecture.ts'
import { judgeClients, judgeDatabases, judgeReach, readExisting } from './judge-existing.ts'
import { judgeFargate } from './judge-fargate.ts'
import { judgeHarness } from './judge-harness.ts'
import { judgeNamespace } from './judge-namespace.ts'
import { judgeNeighbours } from './judge-neighbours.ts'
import { judgeProduction } from './judge-production.ts'
import { judgePulls } from './judge-pulls.ts'
import { judgeConsented, judgeExpected, judgeScope } from './judge-scope.ts'
import { judgeStorage } from './judge-storage.ts'
import { explainMissing, missingRights } from './missing-rights.ts'
import { notesOf, pluginNotes } from './notes.ts'
import { judgeCalls, judgeKeys, judgeRoles, readAccount, sharedSubnet } from './read-account.ts'
import { readCluster } from './read-cluster.ts'
import { asError, type Refusal } from './refusal.ts'
import { nodesIn, scopedZones, scopeOf } from './scope.ts'
import { onlyDnsZone, whereHelpersRun } from './where-helpers-run.ts'

export interface PreflightOptions {
  readonly rules?: SafetyRules
  /** Faults of the chosen scenarios; `consented`: all that the consent allows. */
  readonly faults: readonly FaultName[] | 'consented'
  /** Those that are left once scenarios are skipped on the nodes in scope. Default: the possible ones. */
  readonly faultsOn?: (target: TargetDescription) => readonly FaultName[]
  /** If one of these faults is not allowed, its scenarios are skipped and the run is not refused. */
  readonly optional?: readonly FaultName[]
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
  const { rules = DEFAULT_RULES, plannedMs, existing = [] } = options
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
  const rights = await judgeRights(cluster, place, manifests, existing)
  if (rights.length > 0)
    return refused([...(await judgeBareConsent(cluster, context, clusterUid)), ...rights])
  const facts = {
    ...(await readCluster(cluster, description, clusterUid, manifests)),
    existing: await readExisting(cluster, existing),
  }
  const consent = readConsent(facts.consent, clusterUid, context)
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
      const { refusals = [] } = await readSubnets(aws, cluster, one, { ...description, zones })
      if (refusals.length > 0) return refusals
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
            },
          )
        : {}
    const impossible = { ...limits.impossible, ...forbidden }
    const limited: TargetDescription = {
      ...description,
      ...limits,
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
      : [...judgeDatabases(existing, consent), ...judgeConsented(named, consent)]
    // If this answer is wrong, the later ones mean nothing.
    const isStrangeScope = allowed.some(({ check }) => check === 'node groups')
    const unchecked: string[] = []
    const refusals = [
      ...allowed,
      ...owned,
      ...unread,
      ...judgeProduction(named, facts, zones, known),
      ...(isStrangeScope ? [] : judgeScope(named, facts, zones, scope, known?.instances)),
      ...(isStrangeScope ? [] : judgeReach(facts.existing, zones)),
      ...judgeHarness(named, facts, zones),
      ...(isRefusal(consent) ? [] : judgeNeighbours(named, facts, zones, consent)),
      ...judgeArchitecture(manifests, nodes),
      ...(existing.length > 0 && manifests.length === 0 ? [] : judgeStorage(named, facts)),
      ...judgeFargate(facts, known),
      ...judgeNamespace(facts),
      ...judgePulls(facts),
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
      notes: [
        ...notesOf(groups, zones, known),
        ...limitsInWords(limited),
        ...autoscalerNotes(scope, nodes, known),
        ...architectureNotes(nodes),
        ...unchecked,
        ...whereHelpersRun(facts),
        ...pluginNotes(facts.pluginPolicies),
      ],
    }
  } finally {
    await aws?.close()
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

async function judgeRights(
  cluster: Cluster,
  namespace: string | undefined,
  manifests: readonly ManifestObject[],
  existing: readonly ExistingDatabase[],
): Promise<Refusal[]> {
  const { missing } = await missingRights(cluster, namespace, manifests, existing)
  const [first, ...others] = missing
  if (!first) return []
  const { context } = cluster
  const { text } = explainMissing(first)
  const count = missing.reduce((sum, { verbs }) => sum + verbs.length, 0)
  const all = others.length === 0 ? '' : `, and lacks ${count} rights in total that a run uses`
  return [
    {
      check: 'rights',
      text: `The user of context ${context} ${text}${all}.`,
      todo: existing[0]
        ? `npx zonefall init --context ${context} --existing ${existing[0].name} writes the rights, for an administrator to apply.`
        : `kubectl --context ADMIN_CONTEXT apply -f ${ownFile('manifests/access/rbac-one-namespace.yaml')}, run by an administrator, grants them in one namespace. Then add --namespace zonefall-runs; npx zonefall doctor names every rule.`,
    },
  ]
}

/** Checks only the consent, for a cluster where the user may read nothing else. */
async function judgeBareConsent(
  cluster: Cluster,
  context: string,
  clusterUid: string,
): Promise<Refusal[]> {
  try {
    const found = await orAbsent(cluster.core.readNamespacedConfigMap(CONSENT))
    const consent = readConsent(found, clusterUid, context)
    return isRefusal(consent) ? [consent] : []
  } catch {
    // The missing right to read it is already reported.
    return []
  }
}

interface Failure {
  readonly refusals: readonly Refusal[]
}

function isFailure(answer: AccountFacts | Failure | undefined): answer is Failure {
  return answer !== undefined && 'refusals' in answer
}

/** The facts from AWS, or why there are none; undefined on a target without AWS. */
async function lookAtAccount(
  aws: Aws | undefined,
  target: TargetDescription,
  cluster: Cluster,
  { eksName }: Request,
): Promise<AccountFacts | Failure | undefined> {
  const access: AwsAccess | undefined = target.aws
  if (!aws || !access) return undefined
  try {
    return await readAccount(aws, access, { target, cluster, eksName })
  } catch (error) {
    return { refusals: [explainAws(error, access)] }
  }
}

function explainAws(error: unknown, { profile, region }: AwsAccess): Refusal {
  if (error instanceof PreflightError) {
    return { check: 'cluster', text: error.message, todo: error.hint ?? '' }
  }
  return (
    judgeAwsError(error, profile ?? (process.env['AWS_PROFILE'] || undefined)) ?? {
      check: 'AWS',
      text: `AWS does not answer in ${region}: ${explainApiError(error)}.`,
      todo: `aws sts get-caller-identity --region ${region} should work first; HTTPS_PROXY is honoured.`,
    }
  )
}

function judgeAccountAsMeant(
  request: Request,
  { target }: ClusterFacts,
  inScope: readonly Zone[],
  account: AccountFacts | undefined,
  { nowEpochMs = Date.now() }: PreflightOptions,
): Refusal[] {
  if (!account) return []
  // Instances out of scope may be gone by now, or hidden from these credentials.
  const counted = new Set([
    ...inScope.flatMap(({ nodes }) => nodes.map(({ instanceId }) => instanceId)),
    ...account.instances.map(({ id }) => id),
  ])
  const zones = target.zones.map(({ name, nodes }) => ({
    name,
    nodes: nodes.filter(({ instanceId }) => inScope.length === 0 || counted.has(instanceId)),
  }))
  return [
    ...judgeExpected(request, {
      context: target.context,
      cluster: account.eksName,
      account: account.identity.account,
    }),
    ...judgeAccount(request, { target: { ...target, zones } }, account, nowEpochMs),
  ]
}

/** The faults that the target's nodes and subnets rule out, or why that is unknown. */
async function readLimits(
  aws: Aws,
  cluster: Cluster,
  request: Request,
  target: TargetDescription,
  facts: Omit<LimitFacts, 'sharedSubnet' | 'whyNoRootPods'>,
): Promise<FaultLimits & Partial<Failure>> {
  const { shared, refusals } = await readSubnets(aws, cluster, request, target)
  if (refusals) return { refusals }
  return faultLimits(request.faults, {
    ...facts,
    sharedSubnet: shared,
    whyNoRootPods: () => whyNoRootPods(cluster, target.namespace),
  })
}

/** Why the faults must not cut the subnets off, or why that is unknown. */
async function readSubnets(
  aws: Aws,
  cluster: Cluster,
  { faults }: Request,
  { zones, namespace, aws: access }: TargetDescription,
): Promise<{ readonly shared?: string | undefined } & Partial<Failure>> {
  if (!faults.some((fault) => faultNamed(fault).needs.includes('nacl'))) return {}
  try {
    return { shared: await sharedSubnet({ cluster, namespace, aws }, zones) }
  } catch (error) {
    if (access) return { refusals: [explainAws(error, access)] }
    throw error
  }
}

/** The last checks: the rights of the credentials, and the roles for AWS. */
async function askAws(
  aws: Aws,
  { faults }: Request,
  target: TargetDescription,
  zones: readonly Zone[],
  account: AccountFacts,
  { triesCalls = true }: PreflightOptions,
  onUnchecked: (text: string) => void,
): Promise<Refusal[]> {
  // A consent may allow more than the target can do, and a freeze makes no call to AWS.
  const possible = faults
    .filter((fault) => fault !== 'zone-outage' || target.freezesBecause === undefined)
    .filter((fault) =>
      faultNamed(fault).needs.every((needed) => target.capabilities.includes(needed)),
    )
  try {
    return [
      ...(target.aws
        ? await judgeRoles(aws, target.aws, possible, zones, account, onUnchecked)
        : []),
      ...(target.aws ? await judgeKeys(aws, target.aws, possible, zones) : []),
      ...(triesCalls ? await judgeCalls(aws, possible, zones, account.identity.arn) : []),
    ]
  } catch (error) {
    if (target.aws) return [explainAws(error, target.aws)]
    throw error
  }
}
