import { POD_OWNERS } from '../../cluster/kube/owned-pods.ts'
import { COPY_CONFIG_MAP } from '../../cluster/manifests/copy-record.ts'
import type { CallTarget } from '../../faults/fault.ts'
import { type FaultMethods, faultOn } from '../../faults/index.ts'
import { ownCalls } from './own-changes.ts'
import type { CustomFault } from '../../base/model/custom-fault.ts'
import { type ChangingCall, madeAndDeleted } from '../../base/model/database-facts.ts'
import type { ExistingDatabase } from '../../base/model/existing-database.ts'
import type { FaultName } from '../../base/model/scenario.ts'
import { databaseOf } from '../../discovery/recognition/known-databases.ts'
import { resourceOf } from '../../cluster/kube/resource-of.ts'
import { isClusterScoped } from '../../cluster/manifests/transform/transforms.ts'
import { ALLOW_POLICY, ISOLATION_PROBE, PLACEHOLDER_PREFIX } from '../../base/model/run-label.ts'
import { CONSENT } from '../../base/model/safety-rules.ts'
import { EVENT_PREFIX, EVENTS_OF_NODES } from '../run/fault-events.ts'
import { namespaceOfRecords } from '../run/run-record.ts'

/** A call that changes something, and its targets. */
export interface PlannedCall {
  readonly api: ChangingCall[0]
  /** Verb and resource, or the action: `patch nodes`, `StopInstances`. */
  readonly call: string
  /**
   * Names, with their namespace if they have one. `*` stands for random letters that are drawn when
   * the object is made.
   */
  readonly targets: readonly string[]
  /** The reasons for the call: faults, or `deployment`, `clients`, `scenarios`, `recovery`, `events`, `autoscalers`. */
  readonly because: readonly string[]
}

/** The objects that a run will work on. */
export interface CallScope extends FaultMethods {
  readonly namespace: string
  /** Whether the run creates the namespace. */
  readonly makesNamespace: boolean
  /**
   * Whether others use the cluster too. Then the run adds a policy to its namespace, and a record
   * to the cluster.
   */
  readonly isShared: boolean
  /** The Secret that is copied into a namespace of the run. */
  readonly pullSecret?: string
  /**
   * Objects of the manifests. The StatefulSet's controller makes the claims, and the run deletes
   * them.
   */
  readonly objects: readonly {
    readonly kind: string
    readonly name: string
    readonly namespace?: string
  }[]
  readonly faults: readonly FaultName[]
  readonly customFaults?: readonly CustomFault[]
  /** The deployed databases, by the folders of their manifests. */
  readonly systems: readonly string[]
  /** The running databases that the scenarios test. `systems` and `pods` don't have them. */
  readonly existing?: readonly ExistingDatabase[]
  /** Pods of the database. */
  readonly pods: readonly string[]
  readonly nodes: readonly { readonly name: string; readonly instanceId?: string }[]
  readonly zones: readonly string[]
  /** Auto Scaling groups that the nodes belong to. */
  readonly groups: readonly string[]
  readonly subnets: readonly string[]
  readonly vpcs: readonly string[]
  /** The subnets' present network ACLs, which they get back. */
  readonly acls: readonly string[]
  /** Whether the run keeps autoscalers away from the nodes. */
  readonly holdsNodes?: boolean
  /** Whether the run may ask for nodes. */
  readonly addsNodes?: boolean
  /** Whether the run may remove the taints that evict the pods of a lost node. */
  readonly postponesEvictions?: boolean
  /** Whether the run installs an operator on the lab. */
  readonly hasLabOperator?: boolean
  /** Whether launches can be made to fail. */
  readonly hasCapacity: boolean
}

type Api = ChangingCall[0]

/**
 * All calls of a run that may change something, each once.
 *
 * @param scopes one for each namespace that scenarios run in
 */
export function plannedCalls(...scopes: readonly CallScope[]): PlannedCall[] {
  const merged = new Map<string, { api: Api; call: string; on: Set<string>; by: Set<string> }>()
  for (const [because, drafts] of scopes.flatMap((scope) => draftsOf(scope))) {
    for (const [api, call, targets] of drafts) {
      if (targets.length === 0) continue
      const key = `${api} ${call}`
      const entry = merged.get(key) ?? { api, call, on: new Set(), by: new Set() }
      for (const target of targets) entry.on.add(target)
      entry.by.add(because)
      merged.set(key, entry)
    }
  }
  return [...merged.values()].map(({ api, call, on, by }) => ({
    api,
    call,
    targets: withoutCovered([...on]),
    because: [...by],
  }))
}

function draftsOf(scope: CallScope): [because: string, drafts: readonly ChangingCall[]][] {
  return [
    ['deployment', [...deploymentCalls(scope), ...placingCalls(scope)]],
    [
      'autoscalers',
      scope.holdsNodes ? [kube('patch nodes', ...scope.nodes.map(({ name }) => name))] : [],
    ],
    ['new nodes', scope.addsNodes ? placeholderCalls(scope) : []],
    [
      'postponed evictions',
      scope.postponesEvictions ? [kube('patch nodes', ...scope.nodes.map(({ name }) => name))] : [],
    ],
    ['recovery', recordCalls(scope)],
    ...(scope.pods.length > 0
      ? ([
          ['scenarios', scenarioCalls(scope)],
          ['clients', clientCalls(scope)],
        ] as [string, readonly ChangingCall[]][])
      : []),
    ['clients', (scope.existing ?? []).flatMap((database) => existingCalls(database))],
    ['events', eventCalls(scope)],
    ...scope.faults.map((fault): [string, readonly ChangingCall[]] => [
      fault,
      faultCalls(fault, scope),
    ]),
    ...(scope.customFaults ?? []).map((fault): [string, readonly ChangingCall[]] => [
      fault.name,
      [
        ...ownCalls(fault, scope.namespace),
        ...fault.changes.map(({ kind, namespace = scope.namespace, name }) =>
          kube(`patch ${resourceOf(kind)}`, `${namespace}/${name}`),
        ),
      ],
    ]),
  ]
}

function placeholderCalls({ namespace, makesNamespace }: CallScope): ChangingCall[] {
  const homes = makesNamespace ? [CONSENT.namespace, namespace] : [namespace]
  const jobs = homes.map((home) => `${home}/${PLACEHOLDER_PREFIX}*`)
  return [kube('create jobs', ...jobs), kube('delete jobs', ...jobs), kube('patch nodes', '*')]
}

function eventCalls({ faults, namespace, existing = [] }: CallScope): ChangingCall[] {
  if (faults.length === 0) return []
  const namespaces = [EVENTS_OF_NODES, namespace, ...existing.map(({ pods }) => pods.namespace)]
  return [kube('create events', ...namespaces.map((one) => `${one}/${EVENT_PREFIX}*`))]
}

/** How a run on the lab places the pods of a copy, and those of an operator. */
function placingCalls({ namespace, objects, nodes, hasLabOperator }: CallScope): ChangingCall[] {
  const claims = kube('patch persistentvolumeclaims', `${namespace}/*`)
  const isCopy = objects.some(({ kind, name }) => kind === 'ConfigMap' && name === COPY_CONFIG_MAP)
  const pods = [`${namespace}/*`, 'kube-system/coredns-*']
  const ofCopy = [
    claims,
    kube('patch nodes', ...nodes.map(({ name }) => name)),
    kube('create pods/binding', ...pods),
    kube('patch pods', ...pods),
  ]
  return [
    ...(isCopy ? ofCopy : []),
    ...(hasLabOperator ? [claims, kube('patch deployments', '*')] : []),
  ]
}

/** Removes names that the pattern of another name covers. */
function withoutCovered(targets: readonly string[]): string[] {
  const patterns = targets.filter((target) => target.includes('*'))
  return targets.filter(
    (target) => !patterns.some((other) => other !== target && matches(other, target)),
  )
}

/** Stands for the id that a run gets when it starts. Names are built from it as from a real id. */
export const FUTURE_RUN_ID = 'DATE-TIME-XXXX'

/** Whether a pattern in a plan covers this name. */
export function matches(pattern: string, target: string): boolean {
  const [first = '', ...rest] = pattern.split('*')
  if (rest.length === 0) return pattern === target
  if (!target.startsWith(first)) return false
  let from = first.length
  for (const part of rest) {
    const at = target.indexOf(part, from)
    if (at < 0) return false
    from = at + part.length
  }
  return pattern.endsWith('*') || from === target.length
}

const kube = (call: string, ...targets: readonly string[]): ChangingCall => [
  'kubernetes',
  call,
  targets,
]
const ec2 = (call: string, ...targets: readonly string[]): ChangingCall => ['ec2', call, targets]

/**
 * The calls for the run's Lease and record. They let another machine undo the run, and keep other
 * runs away.
 */
function recordCalls({ isShared }: { readonly isShared: boolean }): ChangingCall[] {
  const lease = `${CONSENT.namespace}/run`
  const record = `${namespaceOfRecords(isShared ? 'kubeconfig' : 'lab')}/run-${FUTURE_RUN_ID}`
  return [
    ...(isShared ? [...madeAndDeleted('leases', lease), kube('replace leases', lease)] : []),
    ...madeAndDeleted('secrets', record),
    kube('patch secrets', record),
  ]
}

function deploymentCalls(scope: CallScope): ChangingCall[] {
  const { namespace, objects, makesNamespace, isShared, pullSecret, hasEc2 } = scope
  const made = objects.filter(({ kind }) => kind !== 'PersistentVolumeClaim')
  const claims = objects.filter(({ kind }) => kind === 'PersistentVolumeClaim')
  const path = (one: CallScope['objects'][number]): string =>
    isClusterScoped(one.kind) ? one.name : `${one.namespace ?? namespace}/${one.name}`
  return [
    ...(makesNamespace ? madeAndDeleted('namespaces', namespace) : []),
    ...(makesNamespace && isShared
      ? ['networkpolicies', ...(pullSecret === undefined ? [] : ['secrets'])].flatMap((what) => {
          const name = what === 'secrets' ? pullSecret : ALLOW_POLICY
          return madeAndDeleted(what, `${namespace}/${name}`)
        })
      : []),
    ...(isShared && (objects.length > 0 || !scope.existing?.length)
      ? ['networkpolicies', 'pods'].flatMap((what) =>
          madeAndDeleted(what, `${namespace}/${ISOLATION_PROBE}*`),
        )
      : []),
    ...made.flatMap((one) => madeAndDeleted(resourceOf(one.kind), path(one))),
    // The clean-up deletes pods with a long grace period itself, to shorten it.
    ...made
      .filter(({ kind }) => POD_OWNERS.has(kind) && kind !== 'Pod')
      .map((one) => kube('delete pods', `${path(one)}-*`)),
    // The run deletes what an operator has made, if it must stop it or the operator leaves it.
    ...(scope.pods.includes('*')
      ? ['statefulsets', 'pods'].map((what) => kube(`delete ${what}`, `${namespace}/*`))
      : []),
    // This includes the claims of pods that a scenario added.
    kube('delete persistentvolumeclaims', ...claims.map((one) => path(one).replace(/-\d+$/, '-*'))),
    ...(claims.length > 0
      ? [
          kube('delete persistentvolumes', CLAIMED_VOLUMES),
          ...(hasEc2 ? [ec2('DeleteVolume', ANY_VOLUME)] : []),
        ]
      : []),
  ]
}

/** Names of claimed volumes. The provisioner builds them from the claims' UIDs. */
const CLAIMED_VOLUMES = 'pvc-*'
const ANY_VOLUME = 'vol-*'
const ANY_INSTANCE = 'i-*'

function scenarioCalls(scope: CallScope): ChangingCall[] {
  const { namespace, objects, pods, systems } = scope
  const namesOf = (wanted: string): string[] =>
    objects.filter(({ kind }) => kind === wanted).map(({ name }) => name)
  const own = { namespace, namesOf, pods, isLab: !scope.isShared }
  const on = namesOf('StatefulSet').map((name) => `${namespace}/${name}`)
  // After scaling up, a set has pods with higher ordinals.
  const members = [...new Set(pods.map((pod) => `${namespace}/${pod.replace(/-\d+$/, '-*')}`))]
  return [
    kube('create pods/exec', ...members),
    kube('create pods/portforward', ...members),
    kube('patch statefulsets/scale', ...on),
    ...madeAndDeleted('poddisruptionbudgets', ...on),
    ...systems.flatMap((setup) => databaseOf(setup)?.calls?.(setup, own) ?? []),
  ]
}

function existingCalls({ pods, workload, makesSecret }: ExistingDatabase): ChangingCall[] {
  const servers = workload.sets.map(({ statefulSet }) => `${pods.namespace}/${statefulSet}*`)
  return [
    ...clientCalls(pods),
    kube('create pods/exec', ...servers),
    kube('create pods/portforward', ...servers),
    ...(makesSecret ? madeAndDeleted('secrets', `${pods.namespace}/zonefall-login-*`) : []),
  ]
}

function clientCalls({ namespace }: Pick<CallScope, 'namespace'>): ChangingCall[] {
  const agents = `${namespace}/zonefall-agent-*`
  return [
    ...madeAndDeleted('configmaps', agents),
    ...madeAndDeleted('pods', agents),
    kube('create pods/proxy', agents),
    kube('create pods/exec', agents),
  ]
}

/** Stands for the ids of objects that the same run has made. */
export const MADE_BY_THE_RUN = 'what the run made'

function faultCalls(fault: FaultName, scope: CallScope): ChangingCall[] {
  const { namespace, pods, nodes, groups, subnets, vpcs, acls, zones, hasCapacity } = scope
  const targets: Readonly<Record<string, readonly string[]>> = {
    instances: nodes.map(({ instanceId }) => instanceId ?? ANY_INSTANCE),
    nodes: nodes.map(({ name }) => name),
    pods: pods.map((pod) => `${namespace}/${pod}`),
    volumes: [ANY_VOLUME],
    groups,
    subnets,
    vpcs,
    acls,
    capacity: hasCapacity ? zones : [],
    cluster: ['the whole cluster'],
    made: [MADE_BY_THE_RUN],
  } satisfies Record<CallTarget, readonly string[]>
  return faultOn(fault, scope).calls.map(([api, call, ...on]) => [
    api,
    call,
    on.flatMap((target) => targets[target] ?? [`${namespace}/${target}`]),
  ])
}
