import type { KubernetesObject, V1LabelSelector } from '@kubernetes/client-node'
import { z } from 'zod'
import { selects } from '../../cluster/scheduling/pod-neighbours.ts'
import { allOperators } from './catalog.ts'
import { labelsOf } from './settings.ts'
import type { Layout } from './layout.ts'

export const WEBHOOK_API = 'admissionregistration.k8s.io/v1'
export const WEBHOOK_KINDS = [
  'MutatingWebhookConfiguration',
  'ValidatingWebhookConfiguration',
] as const

/** The only label of a namespace that is known without its object. */
const NAME_LABEL = 'kubernetes.io/metadata.name'

const texts = z.array(z.string()).default([])
const selector = z
  .object({
    matchLabels: z.record(z.string(), z.string()).default({}),
    matchExpressions: z
      .array(z.object({ key: z.string(), operator: z.string(), values: texts }))
      .default([]),
  })
  .prefault({})

export const webhooksSchema = z.looseObject({
  webhooks: z
    .array(
      z.object({
        name: z.string(),
        failurePolicy: z.string().default('Fail'),
        clientConfig: z.object({
          service: z.object({ namespace: z.string(), name: z.string() }).optional(),
        }),
        rules: z
          .array(z.object({ apiGroups: texts, operations: texts, resources: texts }))
          .default([]),
        namespaceSelector: selector,
        objectSelector: selector,
        matchConditions: z.array(z.unknown()).default([]),
      }),
    )
    .default([]),
})

/** A webhook in the cluster without whose answer a failover can't change its objects. */
export interface Gate {
  readonly name: string
  /** `ValidatingWebhookConfiguration policy` */
  readonly owner: string
  readonly service: { readonly namespace: string; readonly name: string }
  /** False if that depends on labels of the namespace, or on an expression. */
  readonly isCertain: boolean
}

/** @param changed the resources of the core API that a failover updates */
export function gatesOf(
  { namespace, servers }: Layout,
  changed: readonly string[],
  configurations: readonly KubernetesObject[],
): Gate[] {
  const has = (list: readonly string[], ...wanted: readonly string[]): boolean =>
    list.some((item) => item === '*' || item === '*/*' || wanted.includes(item))
  return configurations.flatMap((configuration) =>
    (webhooksSchema.safeParse(configuration).data?.webhooks ?? []).flatMap((webhook) => {
      const {
        name,
        failurePolicy,
        clientConfig: { service },
        rules,
        namespaceSelector,
        objectSelector,
      } = webhook
      const applies =
        rules.some(
          (rule) =>
            has(rule.apiGroups, '') &&
            has(rule.operations, 'UPDATE') &&
            has(rule.resources, ...changed),
        ) &&
        servers.some((member) => selects(objectSelector, labelsOf(member))) &&
        selects(aboutName(namespaceSelector), { [NAME_LABEL]: namespace })
      if (failurePolicy !== 'Fail' || !service || !applies) return []
      const isCertain =
        webhook.matchConditions.length === 0 &&
        selects(namespaceSelector, { [NAME_LABEL]: namespace })
      return [
        {
          name,
          owner: `${configuration.kind} ${configuration.metadata?.name}`,
          service,
          isCertain,
        },
      ]
    }),
  )
}

/** What a failover of this database updates. An operator that promotes a server labels its pod. */
export function changedByFailover({ mode, config }: Layout): readonly string[] {
  const isPromoted = allOperators().some(
    ({ workload }) => workload?.promotes && workload.manages(config),
  )
  return isPromoted
    ? ['pods']
    : mode.decides === 'kubernetes'
      ? ['pods', 'endpoints', 'configmaps']
      : []
}

function aboutName({ matchLabels, matchExpressions }: z.infer<typeof selector>): V1LabelSelector {
  const name = matchLabels[NAME_LABEL]
  return {
    matchLabels: name === undefined ? {} : { [NAME_LABEL]: name },
    matchExpressions: matchExpressions.filter(({ key }) => key === NAME_LABEL),
  }
}
