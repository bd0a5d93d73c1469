import type { V1Endpoint } from '@kubernetes/client-node'
import type { z } from 'zod'
import { firstFew } from '../../../base/std/list-of.ts'
import type { Zone } from '../../../base/model/target.ts'
import { type Cluster, statusOf } from '../../../cluster/kube/client/cluster.ts'
import { selects } from '../../../cluster/scheduling/pod-neighbours.ts'
import { WEBHOOK_API, WEBHOOK_KINDS, webhooksSchema } from '../../../discovery/topology/webhooks.ts'

type Webhook = z.infer<typeof webhooksSchema>['webhooks'][number]
type Labels = Readonly<Record<string, string>>

/** An admission webhook that runs in the cluster, and without whose answer a request is refused. */
export interface ClosedWebhook extends Webhook {
  readonly service: { readonly namespace: string; readonly name: string }
  /** The ready ones; never empty. */
  readonly endpoints: readonly V1Endpoint[]
}

export interface AdmissionRequest {
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE'
  /** Default: the core API. */
  readonly group?: string
  /** It may have a subresource: `pods/eviction`. */
  readonly resource: string
  readonly namespaceLabels: Labels
  readonly labels: Labels
}

/** @returns undefined if the user may not list them, as with the roles of earlier releases */
export async function readClosedWebhooks({
  objects,
  discovery,
}: Cluster): Promise<ClosedWebhook[] | undefined> {
  try {
    const lists = await Promise.all(WEBHOOK_KINDS.map((kind) => objects.list(WEBHOOK_API, kind)))
    const webhooks = lists
      .flatMap(({ items }) => items.flatMap((one) => webhooksSchema.parse(one).webhooks))
      .filter(({ failurePolicy, rules }) => failurePolicy === 'Fail' && rules.length > 0)
    const byService = Map.groupBy(webhooks, ({ clientConfig }) =>
      JSON.stringify(clientConfig.service),
    )
    const found: ClosedWebhook[] = []
    for (const ofService of byService.values()) {
      const service = ofService[0]?.clientConfig.service
      if (!service) continue
      const { items } = await discovery.listNamespacedEndpointSlice({
        namespace: service.namespace,
        labelSelector: `kubernetes.io/service-name=${service.name}`,
      })
      const endpoints = items
        .flatMap((slice) => slice.endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready !== false)
      if (endpoints.length === 0) continue
      for (const webhook of ofService) found.push({ ...webhook, service, endpoints })
    }
    return found
  } catch (error) {
    if (statusOf(error) === 403) return undefined
    throw error
  }
}

export function runsOnlyOn({ endpoints }: ClosedWebhook, nodes: readonly string[]): boolean {
  return endpoints.every(({ nodeName = '' }) => nodes.includes(nodeName))
}

/** Whether the API server is certain to ask a webhook about a request. An expression leaves that open. */
export function isAskedAbout(webhook: Webhook, request: AdmissionRequest): boolean {
  const { operation, group = '', namespaceLabels, labels } = request
  const [resource = '', subresource = ''] = request.resource.split('/')
  const fits = (given: string, wanted: string): boolean => given === '*' || given === wanted
  const fitsResource = (given: string): boolean => {
    const [first = '', second = ''] = given.split('/')
    return fits(first, resource) && fits(second, subresource)
  }
  return (
    webhook.matchConditions.length === 0 &&
    selects(webhook.namespaceSelector, namespaceLabels) &&
    selects(webhook.objectSelector, labels) &&
    webhook.rules.some(
      (rule) =>
        rule.scope !== 'Cluster' &&
        rule.apiGroups.some((one) => fits(one, group)) &&
        rule.operations.some((one) => fits(one, operation)) &&
        rule.resources.some(fitsResource),
    )
  )
}

/** Names the webhooks that would go with a zone; one sentence for each Service. */
export function webhookNotes(
  webhooks: readonly ClosedWebhook[] | undefined,
  zones: readonly Zone[],
): string[] {
  if (!webhooks) {
    return [
      'Not checked: whether an admission webhook would go with a zone. The roles that init writes today allow that check.',
    ]
  }
  return zones.flatMap(({ name: zone, nodes }) => {
    const lost = webhooks.filter((one) =>
      runsOnlyOn(
        one,
        nodes.map(({ name }) => name),
      ),
    )
    return [...Map.groupBy(lost, ({ service }) => service)].map(([service, same]) => {
      const names = firstFew([...new Set(same.map(({ name }) => name))], 2)
      const resources = new Set(same.flatMap(({ rules }) => rules.flatMap((one) => one.resources)))
      return `The webhook ${names} fails closed, and its Service ${service.namespace}/${service.name} has pods only in ${zone}. While they are lost, the API server refuses everybody's requests that it checks (${firstFew([...resources], 4)}). Give it a pod in another zone.`
    })
  })
}
