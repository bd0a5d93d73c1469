import { allOperatorObjects } from '../../../cluster/manifests/operator-objects.ts'

/** A right that a run needs for one kind of object. */
export interface NeededRight {
  /** API group; empty for the core API. */
  readonly group: string
  /** May include a subresource: `pods/exec`. */
  readonly resource: string
  /** Set if the right is needed only for the object of this name. */
  readonly name?: string
  readonly verbs: readonly string[]
  /**
   * The place where the right is needed: the whole cluster, the namespace of the scenarios, or the
   * namespace with the consent and the records of runs.
   */
  readonly scope: 'cluster' | 'namespace' | 'records'
  /** Whether only some manifests need it. It is checked if they have an object of this kind. */
  readonly isOptional?: true
  /** `cleanup --audit` must list each kind that a run may create. A run works without that. */
  readonly isForAudit?: true
  /** The action that is impossible without it; completes "so a run can't …". */
  readonly purpose: string
}

const core = { group: '' }
/** Over a WebSocket the request is a GET. Since Kubernetes 1.35 it also needs `create`. */
const stream = { ...core, verbs: ['get', 'create'], scope: 'namespace' } as const
const storage = { group: 'storage.k8s.io', scope: 'cluster' } as const

const optional = { scope: 'namespace', isOptional: true } as const

/** Kinds that only some manifests have, by API group. */
const OPTIONAL_KINDS = {
  '': ['serviceaccounts', 'endpoints'],
  apps: ['deployments'],
  batch: ['jobs'],
  'rbac.authorization.k8s.io': ['roles', 'rolebindings'],
}

/**
 * Kubernetes lets a run create a Role only with rights that it has itself. Patroni keeps its leader
 * in Endpoints or ConfigMaps, and labels its pods.
 */
export const PASSED_ON: readonly NeededRight[] = ['endpoints', 'configmaps', 'pods'].map(
  (resource) => ({
    ...core,
    ...optional,
    resource,
    verbs: ['list', 'watch', 'patch', 'update'],
    purpose: 'create the Role of Patroni',
  }),
)

/** Without these, a run downloads the lists again for each look. */
const WATCHES: readonly NeededRight[] = [
  { ...core, resource: 'pods' },
  { group: 'apps', resource: 'deployments' },
].map(({ group, resource }) => ({
  group,
  resource,
  verbs: ['watch'],
  scope: 'cluster',
  isOptional: true,
  purpose: 'follow the other workloads of a large cluster',
}))

export const OWN_EVICTIONS: NeededRight = {
  ...core,
  ...optional,
  resource: 'pods/eviction',
  verbs: ['create'],
  purpose: 'end a freeze or a partition while a webhook is away',
}

/** The roles of earlier releases lack it, and a run then skips the restore. */
export const RESTORED_VOLUMES: NeededRight = {
  ...core,
  resource: 'persistentvolumes',
  verbs: ['create'],
  scope: 'cluster',
  isOptional: true,
  purpose: 'restore a volume from a snapshot',
}

/** The status that an autoscaler writes on a managed cluster, where its Deployment is hidden. */
export const AUTOSCALER_STATUS = { namespace: 'kube-system', name: 'cluster-autoscaler-status' }

/** The roles of earlier releases lack these, so no check asks for them. */
export const NEVER_REQUIRED: readonly NeededRight[] = [
  ...WATCHES,
  ...[
    { group: 'admissionregistration.k8s.io', resource: 'mutatingwebhookconfigurations' },
    { group: 'admissionregistration.k8s.io', resource: 'validatingwebhookconfigurations' },
    { group: 'discovery.k8s.io', resource: 'endpointslices' },
  ].map(({ group, resource }): NeededRight => ({
    group,
    resource,
    verbs: ['list'],
    scope: 'cluster',
    isOptional: true,
    purpose: 'see which webhooks would go with a zone',
  })),
  {
    ...core,
    ...optional,
    resource: 'resourcequotas',
    verbs: ['list'],
    purpose: 'see whether its pods fit the quota',
  },
  OWN_EVICTIONS,
  {
    group: 'apps',
    resource: 'statefulsets',
    verbs: ['list', 'watch'],
    scope: 'cluster',
    isOptional: true,
    purpose: "see whether other people's StatefulSets lack a pod",
  },
  {
    ...core,
    resource: 'services',
    name: 'kubernetes',
    verbs: ['get'],
    scope: 'cluster',
    isOptional: true,
    purpose: "read the API server's address, which it then derives from that of a new Service",
  },
  {
    ...core,
    resource: 'configmaps',
    name: AUTOSCALER_STATUS.name,
    verbs: ['get'],
    scope: 'cluster',
    isOptional: true,
    purpose: 'see whether a pod that fits on no node would get a new one',
  },
  {
    group: 'karpenter.sh',
    resource: 'nodepools',
    verbs: ['list'],
    scope: 'cluster',
    isOptional: true,
    purpose: 'ask Karpenter for nodes',
  },
]

function rightsForKinds(group: string, resources: readonly string[]): NeededRight[] {
  return resources.flatMap((resource): NeededRight[] => [
    {
      ...optional,
      group,
      resource,
      verbs: ['get', 'create', 'delete'],
      purpose: 'create what the manifests hold',
    },
    {
      ...optional,
      group,
      resource,
      verbs: ['list'],
      purpose: 'see that none is left',
      isForAudit: true,
    },
  ])
}

/** With `--existing`, a role that lacks these still works: the run then leaves the primary where it is. */
export function switchoverRights(): NeededRight[] {
  return allOperatorObjects().flatMap(({ group, title, rights }) =>
    (rights?.switched ?? []).map((resource) => ({
      ...optional,
      group,
      resource,
      verbs: ['patch'],
      purpose: `move the primary of ${title}`,
    })),
  )
}

/** The roles of earlier releases lack it. No manifest has an Event, so no check asks for it. */
export const EVENTS_RIGHT: NeededRight = {
  ...core,
  resource: 'events',
  verbs: ['list', 'create'],
  scope: 'cluster',
  isOptional: true,
  purpose: 'show its faults as Events',
}

/** The rights that every run needs. */
const ALWAYS: readonly NeededRight[] = [
  {
    ...core,
    resource: 'nodes',
    verbs: ['get', 'list', 'watch', 'patch'],
    scope: 'cluster',
    purpose: 'cordon a zone and see it',
  },
  {
    ...core,
    resource: 'namespaces',
    verbs: ['get', 'list'],
    scope: 'cluster',
    purpose: 'know one cluster from another',
  },
  {
    ...core,
    resource: 'configmaps',
    verbs: ['get'],
    scope: 'records',
    purpose: 'read the consent',
  },
  {
    ...core,
    resource: 'secrets',
    verbs: ['get', 'list', 'create', 'patch', 'delete'],
    scope: 'records',
    purpose: 'record how another machine can undo it',
  },
  {
    group: 'coordination.k8s.io',
    resource: 'leases',
    verbs: ['get', 'create', 'update', 'delete'],
    scope: 'records',
    purpose: 'be the only run on the cluster',
  },
  ...Object.entries(OPTIONAL_KINDS).flatMap(([group, resources]) =>
    rightsForKinds(group, resources),
  ),
  ...PASSED_ON,
  EVENTS_RIGHT,
  RESTORED_VOLUMES,
  {
    ...optional,
    group: 'discovery.k8s.io',
    resource: 'endpointslices',
    verbs: ['list'],
    purpose: 'see where a Service without a selector leads',
  },
  {
    group: 'apps',
    resource: 'deployments',
    verbs: ['list'],
    scope: 'cluster',
    purpose: 'see whether an autoscaler would add nodes for pods that should stay Pending',
  },
  {
    ...core,
    resource: 'pods',
    verbs: ['list'],
    scope: 'cluster',
    purpose: 'predict the reasons of the scheduler, which depend on all pods of a node',
  },
  {
    ...core,
    resource: 'persistentvolumes',
    verbs: ['get', 'list', 'watch', 'delete'],
    scope: 'cluster',
    purpose: 'see which volume is in which zone, and that it goes',
  },
  {
    ...storage,
    resource: 'storageclasses',
    verbs: ['get', 'list', 'create', 'delete'],
    purpose: "make the manifests' StorageClass",
  },
  { ...storage, resource: 'csidrivers', verbs: ['list'], purpose: 'see what makes volumes' },
  { ...storage, resource: 'csinodes', verbs: ['list'], purpose: 'predict the zones of volumes' },
  {
    ...storage,
    resource: 'volumeattachments',
    verbs: ['get', 'list', 'watch'],
    purpose: 'see volumes come and go',
  },
  {
    group: 'coordination.k8s.io',
    resource: 'leases',
    verbs: ['list', 'watch'],
    scope: 'cluster',
    purpose: 'see a node fall silent',
  },
  {
    ...core,
    resource: 'pods',
    verbs: ['get', 'list', 'watch', 'create', 'delete'],
    scope: 'namespace',
    purpose: 'delete a pod, follow it, and place canaries',
  },
  {
    ...stream,
    resource: 'pods/exec',
    purpose: 'ask nodetool and the resolver in pods',
  },
  { ...stream, resource: 'pods/portforward', purpose: 'talk to the database' },
  { ...stream, resource: 'pods/proxy', purpose: 'talk to its own pods' },
  {
    ...core,
    resource: 'pods/eviction',
    verbs: ['create'],
    scope: 'namespace',
    purpose: 'drain a zone',
  },
  {
    ...core,
    resource: 'pods/log',
    verbs: ['get'],
    scope: 'namespace',
    purpose: 'keep logs of what failed',
  },
  ...['services', 'configmaps', 'secrets'].map((resource): NeededRight => ({
    ...core,
    resource,
    verbs: ['get', 'list', 'create', 'delete'],
    scope: 'namespace',
    purpose: 'create what the manifests hold, and check that none is left',
  })),
  {
    ...core,
    resource: 'persistentvolumeclaims',
    verbs: ['get', 'list', 'watch', 'delete'],
    scope: 'namespace',
    purpose: "follow a StatefulSet's claims and delete them",
  },
  {
    ...core,
    resource: 'events',
    verbs: ['list', 'watch'],
    scope: 'namespace',
    purpose: 'see what Kubernetes says of its pods',
  },
  {
    group: 'apps',
    resource: 'statefulsets',
    verbs: ['get', 'list', 'create', 'delete'],
    scope: 'namespace',
    purpose: 'deploy the database',
  },
  {
    group: 'apps',
    resource: 'statefulsets/scale',
    verbs: ['patch'],
    scope: 'namespace',
    purpose: 'scale the database',
  },
  {
    group: 'apps',
    resource: 'deployments',
    verbs: ['list'],
    scope: 'namespace',
    purpose: 'see that none is left',
  },
  {
    group: 'networking.k8s.io',
    resource: 'networkpolicies',
    verbs: ['get', 'list', 'create', 'delete'],
    scope: 'namespace',
    purpose: 'see whether pods may talk to one another, and keep them away from other databases',
  },
  {
    group: 'policy',
    resource: 'poddisruptionbudgets',
    verbs: ['get', 'list', 'create', 'delete'],
    scope: 'namespace',
    purpose: 'drain a zone under a budget, and see that none is left',
  },
]

/**
 * The rights that a run needs.
 *
 * @param makesNamespace whether it creates its own namespace
 */
export function neededRights(makesNamespace: boolean): readonly NeededRight[] {
  const always = [
    ...ALWAYS,
    ...allOperatorObjects().flatMap(({ group, rights }) =>
      rightsForKinds(group, rights?.deployed ?? []),
    ),
    ...switchoverRights(),
    ...NEVER_REQUIRED,
  ]
  if (!makesNamespace) return always
  return [
    {
      ...core,
      resource: 'namespaces',
      verbs: ['create', 'delete'],
      scope: 'cluster',
      purpose: 'have a namespace of its own',
    },
    {
      group: 'networking.k8s.io',
      resource: 'networkpolicies',
      verbs: ['get', 'create', 'delete'],
      scope: 'cluster',
      purpose: 'let its pods talk in its own namespace, whatever policy is put into new ones',
    },
    ...always,
  ]
}
