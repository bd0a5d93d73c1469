import type { V1Container, V1Pod, V1PodSpec, V1StatefulSet } from '@kubernetes/client-node'
import type { ManifestObject } from '../../lib/cluster/manifests/manifest-object.ts'
import { retarget } from '../../lib/cluster/manifests/transform/transforms.ts'
import { ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { dataMounts } from '../../lib/discovery/survey/testing/objects.ts'

export type Labels = Record<string, string>
export type Placement = Omit<V1PodSpec, 'containers'>

export interface Workload {
  readonly kind: 'StatefulSet' | 'Deployment' | 'Job'
  readonly name: string
  readonly namespace: string
  readonly count: number
  readonly labels: Labels
  readonly placement: Placement
  readonly container: Omit<V1Container, 'name'>
  /** What its pods are to the database. The generator knows that, so no test has to ask the survey. */
  readonly roles: readonly Role[]
  /** Set if its class makes volumes at once: in this zone, or else in any. */
  readonly immediate?: { readonly zone: string | undefined }
}

export type Role = 'voter' | 'server'

/** The objects that a user would write. */
export function manifestsOf(workloads: readonly Workload[]): ManifestObject[] {
  return [...workloads.map(manifestOf), ...workloads.flatMap(classOf)]
}

function classOf({ name, immediate }: Workload): ManifestObject[] {
  if (!immediate) return []
  const { zone } = immediate
  const fields = {
    provisioner: 'ebs.csi.aws.com',
    ...(zone && {
      allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE_LABEL, values: [zone] }] }],
    }),
  }
  const object = {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    ...fields,
  }
  return [{ object, origin: name }]
}

function manifestOf(workload: Workload): ManifestObject {
  const { kind, name, namespace, count, labels, placement, container, immediate } = workload
  const storageClassName = immediate ? name : 'gp3'
  const volumeMounts = kind === 'StatefulSet' ? dataMounts(container.image ?? '') : []
  const pod = { ...placement, containers: [{ name: 'main', volumeMounts, ...container }] }
  const template = { metadata: { labels }, spec: pod }
  const spec = {
    StatefulSet: {
      replicas: count,
      serviceName: name,
      template,
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: { storageClassName } }],
    },
    Deployment: { replicas: count, template },
    Job: {
      parallelism: count,
      template: { ...template, spec: { ...pod, restartPolicy: 'Never' } },
    },
  }[kind]
  const apiVersion = kind === 'Job' ? 'batch/v1' : 'apps/v1'
  const object = { apiVersion, kind, metadata: { name, namespace }, spec }
  return { object, origin: name }
}

/** The workloads as a run deploys them, in a namespace of its own. */
export function asDeployed(workloads: readonly Workload[]): Workload[] {
  const namespace = 'default'
  const moved = retarget(manifestsOf(workloads), { namespace, suffix: '-run', labels: {} })
  return workloads.map((workload, index) => {
    const { spec }: V1StatefulSet = moved[index]?.object ?? {}
    const { affinity = {} } = spec?.template.spec ?? {}
    return { ...workload, namespace, placement: { ...workload.placement, affinity } }
  })
}

/** The pods that its controller makes. They have no claims, since a volume that waits follows its pod. */
export function podsOf({ kind, name, namespace, count, labels, placement }: Workload): V1Pod[] {
  return Array.from({ length: count }, (_, index) => {
    const added = {
      StatefulSet: {
        'controller-revision-hash': `${name}-7c9f`,
        'statefulset.kubernetes.io/pod-name': `${name}-${index}`,
        'apps.kubernetes.io/pod-index': `${index}`,
      },
      Deployment: { 'pod-template-hash': `${name}-5d8f` },
      Job: { 'batch.kubernetes.io/job-name': name, 'job-name': name },
    }[kind]
    return {
      metadata: { name: `${name}-${index}`, namespace, labels: { ...labels, ...added } },
      spec: { ...placement, containers: [{ name: 'main', image: 'none' }] },
    }
  })
}
