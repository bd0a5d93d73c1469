import type { CoreV1Event, V1Job, V1Pod } from '@kubernetes/client-node'
import { PLACEHOLDER_PREFIX } from '../../../base/model/run-label.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import { type Cluster, orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { JOB_LABEL } from './placeholder-pod.ts'

/** The reasons of the events by which Karpenter and Cluster Autoscaler announce a node. */
const PROMISES = new Set(['Nominated', 'TriggeredScaleUp'])

/**
 * A placeholder pod in the cluster. It belongs to a Job that Kubernetes deletes after a deadline.
 * So it needs no journal, and a run that dies leaves no node running for it.
 */
export class Placeholder implements AsyncDisposable {
  readonly name = PLACEHOLDER_PREFIX + randomLetters(6)
  readonly #cluster: Cluster
  readonly #namespace: string

  constructor(cluster: Cluster, namespace: string) {
    this.#cluster = cluster
    this.#namespace = namespace
  }

  async create({ metadata = {}, spec = { containers: [] } }: V1Pod, count = 1): Promise<void> {
    await this.#cluster.objects.create<V1Job>({
      ...this.#job,
      metadata: { ...this.#job.metadata, labels: { ...metadata.labels } },
      spec: {
        activeDeadlineSeconds: Math.ceil((1.5 * budgetMs('nodeReplaced')) / 1000),
        parallelism: count,
        ttlSecondsAfterFinished: 0,
        template: { metadata, spec },
      },
    })
  }

  /** The name of the node that it has got. */
  async node(): Promise<string | undefined> {
    const { items } = await this.#cluster.core.listNamespacedPod({
      namespace: this.#namespace,
      labelSelector: `${JOB_LABEL}=${this.name}`,
      fieldSelector: 'status.phase!=Failed',
    })
    return items.find(({ metadata }) => !metadata?.deletionTimestamp)?.spec?.nodeName
  }

  /** Why the pod was not admitted, or why no autoscaler adds a node for it, if one has said so. */
  async refusal(): Promise<string | undefined> {
    const { items } = await this.#cluster.core.listNamespacedEvent({ namespace: this.#namespace })
    const own = items.filter(({ involvedObject }) => involvedObject.name?.startsWith(this.name))
    if (own.some(({ reason = '' }) => PROMISES.has(reason))) return undefined
    const hasPod = own.some(({ involvedObject }) => involvedObject.kind === 'Pod')
    return own.findLast((event) => (hasPod ? isRefusal(event) : event.reason === 'FailedCreate'))
      ?.message
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await orAbsent(
      this.#cluster.objects.delete(this.#job, undefined, undefined, 0, undefined, 'Background'),
    )
  }

  get #job(): { apiVersion: string; kind: string; metadata: { name: string; namespace: string } } {
    const metadata = { name: this.name, namespace: this.#namespace }
    return { apiVersion: 'batch/v1', kind: 'Job', metadata }
  }
}

function isRefusal({ reason, source, reportingComponent }: CoreV1Event): boolean {
  const isOfKarpenter = [source?.component, reportingComponent].includes('karpenter')
  return reason === 'NotTriggerScaleUp' || (reason === 'FailedScheduling' && isOfKarpenter)
}
