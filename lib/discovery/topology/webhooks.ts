import type { KubernetesObject, V1LabelSelector } from '@kubernetes/client-node'
import { z } from 'zod'
import { selects } from '../../cluster/scheduling/pod-neighbours.ts'
import { managementOf, type Owner, repointedServer } from './management.ts'
import type { Surroundings } from './surroundings.ts'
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
          .array(
            z.object({
              apiGroups: texts,
              operations: texts,
              resources: texts,
              scope: z.string().optional(),
            }),
          )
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

/** What a failover updates. */
export interface Changed {
  /** Resources of the core API. */
  readonly core: readonly string[]
  /** The operator's object, in which it may record the new primary. */
  readonly owner?: Owner | undefined
  /** Set if nothing shows that the operator takes part in a failover. */
  readonly mayNotChangeOwner?: true
}

export function gatesOf(
  { namespace, servers }: Layout,
  { core, owner, mayNotChangeOwner }: Changed,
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
      const checks = (group: string, resources: readonly string[]): boolean =>
        resources.length > 0 &&
        rules.some(
          (rule) =>
            has(rule.apiGroups, group) &&
            has(rule.operations, 'UPDATE') &&
            has(rule.resources, ...resources),
        )
      const checksCore =
        checks('', core) && servers.some((member) => selects(objectSelector, labelsOf(member)))
      const applies =
        (checksCore || (owner && checks(owner.group, resourcesOf(owner)))) &&
        selects(aboutName(namespaceSelector), { [NAME_LABEL]: namespace })
      if (failurePolicy !== 'Fail' || !service || !applies) return []
      const isCertain =
        webhook.matchConditions.length === 0 &&
        (checksCore || (!mayNotChangeOwner && selects(objectSelector, {}))) &&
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

/** Undefined if a failover needs no API server. An operator that promotes a server labels its pod, or changes a Service. */
export function changedByFailover(database: Layout, around: Surroundings): Changed | undefined {
  const { promotes, owner } = managementOf(database, around) ?? {}
  if (promotes)
    return { core: repointedServer(database, around) ? ['pods', 'services'] : ['pods'], owner }
  const core = database.mode.decides === 'kubernetes' ? ['pods', 'endpoints', 'configmaps'] : []
  if (owner && promotes === undefined) return { core, owner, mayNotChangeOwner: true }
  return core.length > 0 ? { core } : undefined
}

/** Only its definition has the plural of a kind, so these are all the usual ones. */
function resourcesOf({ kind }: Owner): string[] {
  const name = kind.toLowerCase()
  return [name, `${name}s`, `${name}es`, name.replace(/y$/, 'ies'), '*'].flatMap((plural) => [
    plural,
    `${plural}/status`,
    `${plural}/*`,
  ])
}

function aboutName({ matchLabels, matchExpressions }: z.infer<typeof selector>): V1LabelSelector {
  const name = matchLabels[NAME_LABEL]
  return {
    matchLabels: name === undefined ? {} : { [NAME_LABEL]: name },
    matchExpressions: matchExpressions.filter(({ key }) => key === NAME_LABEL),
  }
}
