import type { V1ConfigMap } from '@kubernetes/client-node'
import { isAutoModeGroup } from '../../base/model/auto-mode.ts'
import { CUSTOM_FAULT } from '../../base/model/custom-fault.ts'
import { type ExistingDatabase, POWER_CUT_WARNING } from '../../base/model/existing-database.ts'
import {
  FAULT_NAMES,
  type FaultName,
  isAmong,
  NAMED_FAULTS,
} from '../../base/model/built-in-faults.ts'
import { DEFAULT_RATE_PER_ZONE } from '../../base/model/rate.ts'
import type { Refusal } from '../../base/model/refusal.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { judgeLists, type ListKey, namesIn } from './consent-lists.ts'

/** The permissions that the owners of a cluster give. */
export interface Consent {
  /**
   * UID of the namespace kube-system. It makes a consent invalid that was copied from another
   * cluster.
   */
  readonly clusterUid: string
  /** `*`: all. */
  readonly nodeGroups: readonly string[]
  readonly faults: readonly FaultName[]
  /** Namespaces whose pods may go down with those nodes; `*`: all. */
  readonly namespaces: readonly string[]
  /** Node groups whose local disks a fault may erase. */
  readonly eraseDisksOf: readonly string[]
  /** Node groups whose nodes a zone outage may freeze, if their instances must not be stopped. */
  readonly freezeNodesOf?: readonly string[]
  /** Node groups and NodePools in which a run may ask for nodes. There is no `*`. */
  readonly addNodesTo?: readonly string[]
  /** Node groups and NodePools whose taints a run's pods tolerate. There is no `*`. */
  readonly tolerateTaintsOf?: readonly string[]
  /** The running databases that may be tested, each as `NAMESPACE/NAME`. There is no `*`. */
  readonly databases?: readonly string[]
  /** The highest rate that each may get, as `NAMESPACE/NAME:RATE`. */
  readonly allowedRates?: readonly string[]
  /** Each object that a custom fault may patch: `no-dns:kube-system/deployment/coredns`. */
  readonly customFaults?: readonly string[]
}

/** What the owner of a cluster must know before they apply its consent. */
export interface ConsentAdvice {
  /** Namespaces with pods on the nodes, which the consent doesn't allow. */
  readonly neighbours?: readonly string[]
  /** Groups with taints, which the consent doesn't let a run tolerate. */
  readonly reserved?: readonly string[]
  /** Why the instances must not be stopped. The consent then allows a freeze. */
  readonly freezesBecause?: string | undefined
}

/** The ConfigMap that allows runs on a cluster, as YAML to apply. */
export function consentManifest({
  clusterUid,
  nodeGroups,
  faults,
  namespaces,
  databases = [],
  addNodesTo = [],
  tolerateTaintsOf = [],
  reserved = [],
  neighbours = [],
  freezesBecause,
}: Omit<Consent, 'eraseDisksOf' | 'freezeNodesOf'> & ConsentAdvice): string {
  return `apiVersion: v1
kind: Namespace
metadata:
  name: ${CONSENT.namespace}
---
# If you apply this, you allow zonefall to break these node groups with these faults.
apiVersion: v1
kind: ConfigMap
metadata:
  name: ${CONSENT.name}
  namespace: ${CONSENT.namespace}
data:
  # kubectl get namespace kube-system -o jsonpath='{.metadata.uid}'
  clusterUid: ${JSON.stringify(clusterUid)}
  # One a line: node groups, Auto Scaling groups, or labels of nodes as KEY=VALUE; * means every node
  # except those of EKS Auto Mode, whose pools are called auto-mode/NAME.
  nodeGroups: |
${nodeGroups.map((group) => `    ${group}`).join('\n')}
  # One a line; * means every fault except these:
  # ${NAMED_FAULTS.join(', ')}.
  # Add zonal-shift only if a run may shift the whole cluster, also the nodes of other groups.
  faults: |
${faults.flatMap((fault) => (fault === CUSTOM_FAULT ? [] : `    ${fault}`)).join('\n')}
  # One a line: namespaces whose pods may go down with these nodes; * means all. kube-system always may.
${neighbours.length === 0 ? '' : NEIGHBOURS_ADVICE}  namespaces: |
${[...namespaces, ...neighbours.map((name) => `# ${name}`)].map((line) => `    ${line}`).join('\n')}
  # One a line: namespaces whose pods may also be evicted; * means all. kube-system always may.
  # That can't be undone: a pod loses its emptyDir, and its replacement may stay in another zone.
  # Nodes with pods of other namespaces are away for at most 4 minutes, so they get no long outage.
  evictions: |
${databases.map((name) => `    # ${name.split('/')[0]}`).join('\n')}
${taintsEntry([...tolerateTaintsOf, ...reserved.map((name) => `# ${name}`)])}${addNodesTo.length === 0 ? '' : growthEntry(addNodesTo)}${freezesBecause === undefined ? '' : freezeEntry(nodeGroups, freezesBecause)}${databases.length === 0 ? '' : databasesEntry(databases)}`
}

const NEIGHBOURS_ADVICE = `  # Those after a # have pods there now, so outages and partitions are refused. If their owners
  # agree, remove the #.
`

function taintsEntry(lines: readonly string[]): string {
  if (lines.length === 0) return ''
  return `  # One a line: groups whose taints the pods of a run tolerate. A group after a # is left out.
  tolerateTaintsOf: |
${lines.map((line) => `    ${line}`).join('\n')}
`
}

function growthEntry(groups: readonly string[]): string {
  return `  # One a line: groups in which a run may have the autoscaler add nodes for its pods, at your cost.
  # In such a NodePool, its pods also tolerate the taints, and terminate-instance may hit a node.
  addNodesTo: |
${groups.map((group) => `    ${group}`).join('\n')}
`
}

function freezeEntry(nodeGroups: readonly string[], why: string): string {
  return `  # zonefall must not stop these instances: ${why}.
  # One a line: groups whose nodes a zone outage may freeze instead. A privileged pod then stops the
  # kubelet and all containers, and afterwards they all restart. Without this, outages are skipped,
  # or on Auto Mode they only cut the zone's network.
  freezeNodesOf: |
${nodeGroups.map((group) => `    ${group}`).join('\n')}
`
}

function databasesEntry(databases: readonly string[]): string {
  return `  # One a line: running databases that zonefall may take down, and write its own test data to.
  # ${POWER_CUT_WARNING}
  # Name only databases that may lose data, and have a backup.
  databases: |
${databases.map((name) => `    ${name}`).join('\n')}
  # One a line: those whose primary zonefall may move into a zone before it takes that zone away.
  # Each switchover stops writes for some seconds. The primary is not moved back.
  switchover: |
${databases.map((name) => `    ${name}`).join('\n')}
  # One a line: those that may get more than ${UNASKED_RATE} operations a second, with the most that they may get.
  allowedRates: |
    # ${databases[0]}:1000
  # A run is refused if a fault could destroy more than recent writes, for example all data of a
  # server without persistence. zonefall plan names each such loss. To accept one, add a line here.
  acceptedLosses: |
    # ${databases[0]}:no-persistence
`
}

/** The command that writes the consent and the roles for a run like this one. */
export function initCommand(
  { context, kind }: Pick<TargetDescription, 'context' | 'kind'>,
  [existing]: readonly Pick<ExistingDatabase, 'name'>[],
): string {
  const words = [
    ...(kind === 'kubeconfig' ? ['--target', kind] : []),
    ...(existing ? ['--existing', existing.name] : []),
  ]
  return `npx zonefall init --context ${[context, ...words].map(shellWord).join(' ')}`
}

/**
 * Reads the ConfigMap, or explains why it allows nothing.
 *
 * @param init the command that would write it
 */
export function readConsent(
  found: V1ConfigMap | undefined,
  clusterUid: string,
  context: string,
  init = `npx zonefall init --context ${shellWord(context)}`,
): Consent | Refusal {
  const apply = `${init} writes the consent. An administrator applies it: kubectl --context ADMIN_CONTEXT apply -f zonefall-consent.yaml`
  const refuse = (text: string): Refusal => ({ check: 'consent', text, todo: apply })
  if (!found) {
    return refuse(
      `The cluster of context ${context} has not consented: there is no ConfigMap ${CONSENT.name} in its namespace ${CONSENT.namespace}.`,
    )
  }
  const { data = {} } = found
  const uid = data['clusterUid']?.trim() ?? ''
  if (uid !== clusterUid) {
    return refuse(
      `The consent in the cluster of context ${context} is for another cluster: it names ${uid || 'none'}, and this one is ${clusterUid}.`,
    )
  }
  const invalid = judgeLists(data)
  if (invalid) return invalid
  const words = (key: ListKey): string[] => namesIn(data, key)
  const named = words('faults')
  const nodeGroups = words('nodeGroups')
  if (nodeGroups.length === 0) return refuse('The consent names no node group.')
  return {
    clusterUid: uid,
    nodeGroups,
    faults: FAULT_NAMES.filter((fault) => allowsFault(named, fault)),
    namespaces: words('namespaces'),
    eraseDisksOf: words('eraseDisksOf'),
    ...(data['addNodesTo'] === undefined ? {} : { addNodesTo: words('addNodesTo') }),
    ...(data['tolerateTaintsOf'] === undefined
      ? {}
      : { tolerateTaintsOf: words('tolerateTaintsOf') }),
    ...(data['databases'] === undefined ? {} : { databases: words('databases') }),
    ...(data['allowedRates'] === undefined ? {} : { allowedRates: words('allowedRates') }),
    ...(data['customFaults'] === undefined ? {} : { customFaults: words('customFaults') }),
    ...(data['freezeNodesOf'] === undefined ? {} : { freezeNodesOf: words('freezeNodesOf') }),
  }
}

/** Owners wrote `*` before some faults existed, so it can't stand for those. */
export function allowsFault(named: readonly string[], fault: string): boolean {
  if (fault === CUSTOM_FAULT) return false
  return isAmong(named, fault) || (named.includes('*') && !isAmong(NAMED_FAULTS, fault))
}

/** Owners wrote `*` before a run could touch a node of Auto Mode, so it can't stand for those. */
export function allowsGroup(named: readonly string[], group: string): boolean {
  return named.includes(group) || (named.includes('*') && !isAutoModeGroup(group))
}

/** A running database gets this rate in three zones without any setting. */
const UNASKED_RATE = 3 * DEFAULT_RATE_PER_ZONE

/** The most operations a second that these entries of `allowedRates` let a running database get. */
export function allowedRateOf(entries: readonly string[], database: string): number {
  const own = entries.filter((entry) => entry.startsWith(`${database}:`))
  return Math.max(
    UNASKED_RATE,
    ...own.map((entry) => Number(entry.slice(database.length + 1)) || 0),
  )
}

export function isRefusal(answer: Consent | Refusal): answer is Refusal {
  return 'todo' in answer
}
