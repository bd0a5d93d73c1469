import type { Tag } from '@aws-sdk/client-ec2'
import type { V1ContainerState, V1ContainerStatus, V1Pod } from '@kubernetes/client-node'
import type { TargetDescription } from '../../base/model/target.ts'
import { REDACTED } from '../../base/std/known-secrets.ts'
import { Aws } from '../../cluster/aws/aws.ts'
import { readAwsView } from '../../cluster/aws/view.ts'
import { volumeIdOf } from '../../cluster/kube/volume-source.ts'
import type { Run } from '../run/run.ts'

export interface PlatformRun extends Pick<Run, 'cluster' | 'id'> {
  readonly target: Partial<Pick<TargetDescription, 'aws' | 'zones'>>
}

/** Writes a file of JSON, or notes why it can't. It doesn't throw. */
export type Save = (file: string, data: Promise<unknown>) => Promise<void>

/** Tags that AWS, Kubernetes and zonefall set. People put anything into others, even passwords. */
const PUBLIC_TAG = /^(aws:|eks:|(kubernetes\.io|ebs\.csi\.aws\.com|zonefall\.io)\/)/

/**
 * Saves the state of what a database runs on: the pods of `kube-system`, and AWS's view of the
 * instances, volumes and groups. It needs only permissions that every run has.
 *
 * @param namespaces those with the database's claims
 */
export async function collectPlatform(
  run: PlatformRun,
  namespaces: readonly string[],
  save: Save,
): Promise<void> {
  const states = run.cluster.core
    .listNamespacedPod({ namespace: 'kube-system' })
    .then(({ items }) => items.map((pod) => podState(pod)))
  await Promise.all([save('kube-system-pods.json', states), collectAws(run, namespaces, save)])
}

async function collectAws(
  { cluster, id, target }: PlatformRun,
  namespaces: readonly string[],
  save: Save,
): Promise<void> {
  if (!target.aws) return
  const aws = new Aws(target.aws)
  const nodes = (target.zones ?? []).flatMap((zone) => zone.nodes)
  const volumeIds = cluster.core.listPersistentVolume().then(
    ({ items }) =>
      items
        .filter(({ spec }) => namespaces.includes(spec?.claimRef?.namespace ?? ''))
        .flatMap((volume) => volumeIdOf(volume) ?? []),
    // AWS's view matters most when the API server doesn't answer.
    () => [],
  )
  const { instances, volumes, groups } = readAwsView(aws, {
    runId: id,
    instanceIds: nodes.flatMap(({ instanceId }) => instanceId ?? []),
    volumeIds,
  })
  await Promise.all([
    save('aws-instances.json', instances.then(withoutPrivateTags)),
    save('aws-volumes.json', volumes.then(withoutPrivateTags)),
    save('aws-groups.json', groups.then(withoutPrivateTags)),
  ])
  await aws.close()
}

function withoutPrivateTags(resources: readonly { readonly Tags?: Tag[] | undefined }[]): object[] {
  return resources.map((resource) => ({
    ...resource,
    Tags: resource.Tags?.map(({ Key = '', Value }) => ({
      Key,
      Value: PUBLIC_TAG.test(Key) ? Value : REDACTED,
    })),
  }))
}

/** Has nothing of the pod's spec but its node, because the run doesn't know these pods' secrets. */
function podState({ metadata, spec, status = {} }: V1Pod): object {
  const { phase, reason, conditions, initContainerStatuses = [], containerStatuses = [] } = status
  return {
    name: metadata?.name,
    node: spec?.nodeName,
    createdAt: metadata?.creationTimestamp,
    deletedAt: metadata?.deletionTimestamp,
    phase,
    reason,
    conditions,
    containers: [...initContainerStatuses, ...containerStatuses].map((one) => containerState(one)),
  }
}

function containerState(status: V1ContainerStatus): object {
  const { name, image, ready, restartCount, state, lastState } = status
  return {
    name,
    image,
    ready,
    restartCount,
    state: withoutMessage(state),
    lastState: withoutMessage(lastState),
  }
}

/** A container's message may quote its log, its command or its variables. */
function withoutMessage({ running, waiting, terminated }: V1ContainerState = {}): object {
  return {
    running,
    waiting: waiting && { reason: waiting.reason },
    terminated: terminated && {
      reason: terminated.reason,
      exitCode: terminated.exitCode,
      startedAt: terminated.startedAt,
      finishedAt: terminated.finishedAt,
    },
  }
}
