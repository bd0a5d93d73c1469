import { PatchStrategy, setHeaderOptions } from '@kubernetes/client-node'
import { orAbsent } from '../../../cluster/kube/client/cluster.ts'
import { until } from '../../../base/std/poll.ts'
import { RunLease } from '../../run/run-lease.ts'
import { awsSaying, cluster, consent, ec2, proxies } from './preflight-bench.ts'

const merge = setHeaderOptions('Content-Type', PatchStrategy.MergePatch)

/** Makes a condition's changes, and returns the function that reverses them. */
export type Arrange = () => Promise<(() => Promise<unknown>) | void>

export const label =
  (kind: 'node' | 'namespace', name: () => string, key: string, value: string): Arrange =>
  async () => {
    const set = (to: string | null) => {
      const body = { metadata: { labels: { [key]: to } } }
      return kind === 'node'
        ? cluster.core.patchNode({ name: name(), body }, merge)
        : cluster.core.patchNamespace({ name: name(), body }, merge)
    }
    await set(value)
    return () => set(null)
  }

export const tag =
  (id: () => Promise<string>, Key: string, Value: string): Arrange =>
  async () => {
    const Resources = [await id()]
    await ec2.client.send(new ec2.sdk.CreateTagsCommand({ Resources, Tags: [{ Key, Value }] }))
    return () => ec2.client.send(new ec2.sdk.DeleteTagsCommand({ Resources, Tags: [{ Key }] }))
  }

export const aws =
  (changes: Parameters<typeof awsSaying>[0]): Arrange =>
  async () =>
    proxies.restart(awsSaying(changes))

export const asked =
  (changes: Parameters<typeof consent>[0]): Arrange =>
  async () => {
    await consent(changes)
    return () => consent()
  }

export const deployment =
  (name: string, image: string): Arrange =>
  async () => {
    const labels = { app: name }
    await cluster.apps.createNamespacedDeployment({
      namespace: 'kube-system',
      body: {
        metadata: { name },
        spec: {
          replicas: 1,
          selector: { matchLabels: labels },
          // The pod never has to run. Only its declaration counts.
          template: {
            metadata: { labels },
            spec: { schedulerName: 'nobody', containers: [{ name: 'c', image }] },
          },
        },
      },
    })
    return () => cluster.apps.deleteNamespacedDeployment({ namespace: 'kube-system', name })
  }

export const namespaceWith =
  (labels: Record<string, string>, andThen?: () => Promise<unknown>): Arrange =>
  async () => {
    await cluster.core.createNamespace({ body: { metadata: { name: 'ours', labels } } })
    await andThen?.()
    return async () => {
      await cluster.core.deleteNamespace({ name: 'ours' })
      // Its pods would otherwise affect the next condition.
      await until({ what: 'the namespace to be gone', budget: 'objectGone' }, async () => {
        const found = await orAbsent(cluster.core.readNamespace({ name: 'ours' }))
        return !found || 'still there'
      })
    }
  }

export const heldLease: Arrange = async () => {
  const lease = new RunLease(cluster)
  await lease.take('run a', () => undefined)
  return () => lease.release()
}

export const awsError = (code: string, message: string) => ({
  status: 403,
  body: `<ErrorResponse><Error><Type>Sender</Type><Code>${code}</Code><Message>${message}</Message></Error><RequestId>r</RequestId></ErrorResponse>`,
})
export const rootVolume = async (): Promise<string> => (await ec2.listVolumes())[0]?.VolumeId ?? ''
