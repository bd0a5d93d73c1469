import type { V1Container, V1PodSpec, V1ServiceSpec } from '@kubernetes/client-node'
import type { Cluster } from '../../../cluster/kube/client/cluster.ts'
import { randomLetters } from '../../../base/std/ids.ts'
import { until } from '../../../base/std/poll.ts'

type Labels = Record<string, string>

export interface Pods extends Partial<V1PodSpec> {
  readonly labels: Labels
  readonly containers: V1Container[]
  readonly count?: number
}

export function container(image: string, port?: number, env: Labels = {}): V1Container {
  return {
    name: image,
    image,
    ports: port === undefined ? [] : [{ containerPort: port }],
    // `SECRET#KEY` stands for a reference.
    env: Object.entries(env).map(([name, value]) => {
      const [secret = '', key] = value.split('#')
      return key ? { name, valueFrom: { secretKeyRef: { name: secret, key } } } : { name, value }
    }),
  }
}

/** A namespace of an API server without kubelets, filled as charts and operators do it. */
export class TestNamespace {
  readonly name = `shop-${randomLetters(6)}`
  readonly #cluster: Cluster

  private constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  static async make(cluster: Cluster): Promise<TestNamespace> {
    const made = new TestNamespace(cluster)
    await cluster.core.createNamespace({ body: { metadata: { name: made.name } } })
    return made
  }

  async add(type: string, name: string, fields: object, metadata: object = {}): Promise<void> {
    const [kind = '', apiVersion = 'v1'] = type.split(' ')
    const head = { apiVersion, kind, metadata: { name, namespace: this.name, ...metadata } }
    await this.#cluster.objects.create({ ...head, ...fields })
  }

  secret(name: string, stringData: Labels, labels: Labels = {}): Promise<void> {
    return this.add('Secret', name, { stringData }, { labels })
  }

  service(name: string, port: number, selector?: Labels, more: V1ServiceSpec = {}): Promise<void> {
    return this.add('Service', name, { spec: Object.assign({ selector, ports: [{ port }] }, more) })
  }

  /** A Service without a selector. @returns its address */
  async serviceTo(name: string, address: string): Promise<string> {
    await this.service(name, 5432)
    const slice = { addressType: 'IPv4', endpoints: [{ addresses: [address] }] }
    const labels = { 'kubernetes.io/service-name': name }
    await this.add('EndpointSlice discovery.k8s.io/v1', name, slice, { labels })
    const { spec } = await this.#cluster.core.readNamespacedService({ namespace: this.name, name })
    return spec?.clusterIP ?? ''
  }

  async giveAddress(name: string, podIP: string): Promise<void> {
    const body = [{ op: 'add', path: '/status/podIP', value: podIP }]
    await this.#cluster.core.patchNamespacedPodStatus({ namespace: this.name, name, body })
  }

  async statefulSet(
    name: string,
    { labels, count = 3, ...spec }: Pods,
    serviceName = name,
  ): Promise<void> {
    await this.add('StatefulSet apps/v1', name, {
      spec: {
        serviceName,
        replicas: count,
        podManagementPolicy: 'Parallel',
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec },
      },
    })
    await until(
      { what: `the pods of ${name}`, budget: 'podRecreated', intervalMs: 20 },
      async () => {
        const names = await this.podsWith('')
        return (
          names.filter((pod) => pod.replace(/-\d+$/, '') === name).length === count || 'too few'
        )
      },
    )
  }

  /** Pods of an operator's own kind. Those of a `Cluster` have claims. */
  async owned(kind: string, name: string, { labels, count = 3, ...spec }: Pods): Promise<void> {
    const ownerReferences = [
      { apiVersion: 'example.com/v1', kind, name, uid: name, controller: true },
    ]
    for (let at = 1; at <= count; at++) {
      const claim = { name: 'data', persistentVolumeClaim: { claimName: `${name}-${at}` } }
      const volumes = [...(spec.volumes ?? []), ...(kind === 'Cluster' ? [claim] : [])]
      await this.add(
        'Pod',
        `${name}-${at}`,
        { spec: { ...spec, volumes } },
        { labels, ownerReferences },
      )
    }
  }

  async podsWith(labelSelector: string): Promise<string[]> {
    const { items } = await this.#cluster.core.listNamespacedPod({
      namespace: this.name,
      labelSelector,
    })
    return items.map(({ metadata }) => metadata?.name ?? '')
  }
}
