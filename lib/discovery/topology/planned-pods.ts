import type {
  KubernetesObject,
  V1ConfigMap,
  V1DaemonSet,
  V1Deployment,
  V1Job,
  V1JobSpec,
  V1Node,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1PersistentVolumeSpec,
  V1Pod,
  V1PodDisruptionBudget,
  V1PodTemplateSpec,
  V1ReplicaSet,
  V1ReplicationController,
  V1Service,
  V1StatefulSet,
  V1StorageClass,
} from '@kubernetes/client-node'
import { valueAt } from '../../base/std/fields.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import { claimsOf } from '../../cluster/kube/pod-state.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { findStorageClass, storageClassOf } from '../../cluster/kube/storage-class.ts'
import { localDisksNamed, localDisksOf } from '../../cluster/manifests/transform/local-classes.ts'
import { claimNameOf } from '../../cluster/manifests/workload/set-names.ts'
import { resourceOf, systemOfImage } from './catalog.ts'
import { controllerOf } from './parts.ts'
import type { ClusterView } from './read-cluster.ts'

export interface Kinds {
  StatefulSet: V1StatefulSet
  Deployment: V1Deployment
  ReplicaSet: V1ReplicaSet
  ReplicationController: V1ReplicationController
  Job: V1Job
  Pod: V1Pod
  Node: V1Node
  ConfigMap: V1ConfigMap
  Service: V1Service
  PodDisruptionBudget: V1PodDisruptionBudget
  PersistentVolume: V1PersistentVolume
  PersistentVolumeClaim: V1PersistentVolumeClaim
  StorageClass: V1StorageClass
}

type All = <K extends keyof Kinds>(kind: K) => Kinds[K][]

const ON_REQUEST = 'zonefall.io/on-request'
/** Matches the label of a planned pod that an installation doesn't start. */
export const ON_REQUEST_LABEL: RegExp = new RegExp(`^${RegExp.escape(ON_REQUEST)}$`)

/** Drivers and classes of network storage, whose volumes name no zone. */
const NETWORK_STORAGE = /\b(efs|nfs|smb|fsx|file|azurefile|filestore|rwx|longhorn|ceph|cephfs)\b/

/**
 * The pods that controllers would make of manifests, and the volumes of which something is known.
 *
 * @param custom the objects of operators whose pods can be foreseen
 */
export function plannedPods(
  all: All,
  custom: readonly ManifestObject[],
): Pick<
  ClusterView,
  'pods' | 'clientPods' | 'volumes' | 'localClaims' | 'earlyClaims' | 'running'
> {
  const claims: V1PersistentVolumeClaim[] = []
  const podsOf = (
    owner: KubernetesObject,
    template: V1PodTemplateSpec = {},
    count = 1,
    first = 0,
    templates: readonly V1PersistentVolumeClaim[] = [],
  ): V1Pod[] =>
    Array.from({ length: count }, (_, index) => {
      const {
        apiVersion = '',
        kind = '',
        metadata: { namespace = '', name: ownerName = '' } = {},
      } = owner
      const name = `${ownerName}-${first + index}`
      const volumes = templates.map(({ metadata, spec = {} }) => {
        const claimName = claimNameOf(
          { statefulSet: ownerName, firstOrdinal: first },
          metadata?.name ?? '',
          index,
        )
        claims.push({
          metadata: { namespace, name: claimName, annotations: metadata?.annotations ?? {} },
          spec,
        })
        return { name: claimName, persistentVolumeClaim: { claimName } }
      })
      const identity = identityOf(owner, name, first + index)
      return {
        metadata: {
          namespace,
          // A Job or a Deployment may have the name of a StatefulSet.
          name: identity ? name : `${name}-${kind.toLowerCase()}`,
          labels: {
            ...template.metadata?.labels,
            ...identity,
            ...(runsOnRequest(owner) && { [ON_REQUEST]: '' }),
          },
          annotations: template.metadata?.annotations ?? {},
          ownerReferences: [{ apiVersion, kind, name: ownerName, uid: '', controller: true }],
        },
        spec: Object.assign({ containers: [] }, template.spec, {
          volumes: [...(template.spec?.volumes ?? []), ...volumes],
        }),
        status: { conditions: [{ type: 'Ready', status: 'True' }] },
      }
    })
  const podsOfSet = (owner: KubernetesObject, { spec }: V1StatefulSet): V1Pod[] =>
    podsOf(owner, spec?.template, spec?.replicas, spec?.ordinals?.start, spec?.volumeClaimTemplates)
  // An export of a namespace also has the ReplicaSets and the pods of its workloads.
  const bare = [...all('ReplicaSet'), ...all('ReplicationController')].filter(
    (one) => !isOwned(one),
  )
  const sets = all('StatefulSet')
  const replicated = [...all('Deployment'), ...bare]
  const given = all('Pod')
  const planned = new Set(
    [...sets, ...replicated, ...custom.map(({ object }) => object)].map(
      ({ kind, metadata }) => `${kind}/${keyOf(metadata)}`,
    ),
  )
  const pods = [
    ...sets.flatMap((set) => podsOfSet(Object.assign({}, set, { apiVersion: 'apps/v1' }), set)),
    ...replicated.flatMap((one) => podsOf(one, one.spec?.template, one.spec?.replicas)),
    ...given
      .filter((pod) => isServer(pod) && !planned.has(workloadOf(pod)))
      .flatMap((pod) => podsOf(pod, isRunning(pod) ? withoutNode(pod) : pod)),
    ...all('Job').flatMap((job) => podsOf(job, job.spec?.template, podsAtOnce(job.spec))),
    ...custom.flatMap((one) =>
      podsOfSet(one.object, resourceOf(one.object)?.expand(one)[0]?.object ?? {}),
    ),
  ]
  claims.push(...all('PersistentVolumeClaim'))
  const volumes = volumesOf(claims, all)
  const classes = all('StorageClass')
  const localClaims = localAmong(claims, volumes, classes)
  const clientPods = given.filter((pod) => !isServer(pod) && !isOwned(pod) && !isForTrying(pod))
  return {
    pods,
    clientPods,
    volumes,
    localClaims,
    earlyClaims: earlyAmong(claims, volumes, classes),
    running: new Set(
      given.filter(isRunning).flatMap((pod) => [workloadOf(pod), `Pod/${keyOf(pod.metadata)}`]),
    ),
  }
}

function keyOf(one?: { namespace?: string; name?: string }): string {
  return `${one?.namespace}/${one?.name}`
}

/** Whether it comes from an export, in which the scheduler and not a person has chosen its node. */
function isRunning(pod: V1Pod): boolean {
  return isOwned(pod) && pod.spec?.nodeName !== undefined
}

function withoutNode({ metadata = {}, spec }: V1Pod): V1PodTemplateSpec {
  const { nodeName: _nodeName, ...rest } = spec ?? { containers: [] }
  return { metadata, spec: rest }
}

/** `StatefulSet/shop/db` */
function workloadOf(pod: V1Pod): string {
  const { kind, name } = controllerOf(pod) ?? {}
  return `${kind}/${pod.metadata?.namespace}/${name}`
}

/** By default a class makes a volume at once, in any of its zones. Written volumes and network storage don't count. */
function earlyAmong(
  claims: readonly V1PersistentVolumeClaim[],
  volumes: readonly V1PersistentVolume[],
  classes: readonly V1StorageClass[],
): Map<string, string> {
  const others = new Set(
    volumes
      .filter(({ spec }) => spec?.capacity ?? spec?.csi)
      .map(({ spec }) => keyOf(spec?.claimRef)),
  )
  return new Map(
    claims.flatMap((claim): [string, string][] => {
      const key = keyOf(claim.metadata)
      const own = findStorageClass(storageClassOf(claim), classes)
      const isEarly = own && own.volumeBindingMode !== 'WaitForFirstConsumer' && !others.has(key)
      return isEarly ? [[key, own.metadata?.name ?? '']] : []
    }),
  )
}

/** A written volume shows what it is. For a class that the manifests lack, only its name does. */
function localAmong(
  claims: readonly V1PersistentVolumeClaim[],
  volumes: readonly V1PersistentVolume[],
  classes: readonly V1StorageClass[],
): Set<string> {
  const written = new Set(
    volumes.filter(({ spec }) => spec?.capacity).map(({ spec }) => keyOf(spec?.claimRef)),
  )
  const local = claims.filter((claim) => {
    const name = storageClassOf(claim)
    const own = findStorageClass(name, classes)
    return own ? localDisksOf(own) : localDisksNamed(name ?? '')
  })
  return new Set(local.map(({ metadata }) => keyOf(metadata)).filter((key) => !written.has(key)))
}

/** The labels that name one pod; undefined if its owner gives it no stable name. */
export function identityOf(
  owner: KubernetesObject,
  pod: string,
  ordinal: number,
): Record<string, string> | undefined {
  if (owner.kind === 'StatefulSet') {
    return {
      'statefulset.kubernetes.io/pod-name': pod,
      'apps.kubernetes.io/pod-index': String(ordinal),
    }
  }
  const label = resourceOf(owner)?.podNameLabel
  return label === undefined ? undefined : { [label]: pod }
}

/** How many pods a Job runs at once. One that a parallelism of 0 holds back may still be started. */
export function podsAtOnce(spec?: Pick<V1JobSpec, 'parallelism' | 'completions'>): number {
  return Math.max(1, Math.min(spec?.parallelism ?? 1, spec?.completions ?? Infinity))
}

function runsOnRequest(owner: KubernetesObject): boolean {
  const { 'helm.sh/hook': hook = 'post-install', 'argocd.argoproj.io/hook': argo = 'Sync' } =
    owner.metadata?.annotations ?? {}
  const isHeld = valueAt(owner, 'spec.suspend') === true || valueAt(owner, 'spec.parallelism') === 0
  return isHeld || !/install|upgrade/.test(hook) || !/Sync\b/.test(argo)
}

function isOwned({ metadata }: KubernetesObject): boolean {
  return (metadata?.ownerReferences?.length ?? 0) > 0
}

/** A chart's test, or a shell into which a person types. */
function isForTrying({ metadata, spec }: V1Pod): boolean {
  const isTest = metadata?.annotations?.['helm.sh/hook']?.startsWith('test') ?? false
  return isTest || (spec?.containers ?? []).some(({ stdin }) => stdin)
}

/** A Pod with a database's image may also be a client, or a shell that looks into a claim. */
function isServer(pod: V1Pod): boolean {
  const [main] = pod.spec?.containers ?? []
  const system = main && systemOfImage(main)
  if (!system) return false
  if (isOwned(pod)) return !main.command && claimsOf(pod).length > 0
  const [program] = main.command ?? []
  const listens = (main.ports?.length ?? 0) > 0
  return program === undefined || listens || system.serverProgram?.test(program) === true
}

/** For a DaemonSet, or a controller's own kind of workload. A survey can only name these. */
export function hasKnownServer({ spec }: V1DaemonSet): boolean {
  const { containers = [] } = spec?.template?.spec ?? {}
  const system = containers[0] && systemOfImage(containers[0])
  // Caches and agents often run on each node.
  const isMain = system?.products.some(({ isAuxiliary }) => !isAuxiliary) ?? false
  return isMain && isServer({ spec: { containers } })
}

function volumesOf(claims: readonly V1PersistentVolumeClaim[], all: All): V1PersistentVolume[] {
  const classes = all('StorageClass')
  const written = all('PersistentVolume')
  const asked = new Set(claims.map(({ spec }) => spec?.volumeName))
  const free = Map.groupBy(
    written.filter(({ metadata, spec }) => !spec?.claimRef && !asked.has(metadata?.name)),
    ({ spec }) => spec?.storageClassName ?? '',
  )
  return claims.flatMap(
    ({
      metadata: { namespace = '', name = '' } = {},
      spec: { storageClassName, volumeName, accessModes = [] } = {},
    }) => {
      const own =
        written.find(
          ({ metadata, spec }) => metadata?.name === volumeName || spec?.claimRef?.name === name,
        ) ?? (storageClassName === undefined ? undefined : free.get(storageClassName)?.shift())
      const storageClass = classes.find(({ metadata }) =>
        storageClassName === undefined
          ? metadata?.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true'
          : metadata?.name === storageClassName,
      )
      const spec =
        own?.spec ??
        provisioned(storageClass ?? { provisioner: storageClassName ?? '' }, accessModes)
      return spec
        ? [
            {
              spec: Object.assign({}, spec, { claimRef: { namespace, name } }),
              status: { phase: 'Bound' },
            },
          ]
        : []
    },
  )
}

/** A volume with all the zones that its class allows; undefined if it can be in any zone. */
function provisioned(
  { provisioner, allowedTopologies, parameters = {} }: V1StorageClass,
  accessModes: readonly string[],
): V1PersistentVolumeSpec | undefined {
  // The older way, which the drivers of AWS and Google still take.
  const zones = (parameters['zones'] ?? parameters['zone'])?.split(/\s*,\s*/)
  const topologies =
    allowedTopologies ??
    (zones ? [{ matchLabelExpressions: [{ key: ZONE_LABEL, values: zones }] }] : [])
  const nodeSelectorTerms = topologies.map(({ matchLabelExpressions = [] }) => ({
    matchExpressions: matchLabelExpressions.map(({ key, values }) => ({
      key,
      values,
      operator: 'In',
    })),
  }))
  if (nodeSelectorTerms.length > 0) return { nodeAffinity: { required: { nodeSelectorTerms } } }
  return NETWORK_STORAGE.test(provisioner) || accessModes.includes('ReadWriteMany')
    ? { csi: { driver: provisioner, volumeHandle: '' } }
    : undefined
}
