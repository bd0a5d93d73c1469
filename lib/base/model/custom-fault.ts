import { z } from 'zod'

/** The built-in fault that carries out every custom fault. */
export const CUSTOM_FAULT = 'patch-object'

export const FAULT_NAME = '[a-z0-9]+(?:-[a-z0-9]+)*'
export const OBJECT_NAME = '[a-z0-9](?:[-a-z0-9.]{0,251}[a-z0-9])?'

/** The kinds of objects that a custom fault can patch. */
export const patchedKindSchema = z.enum(['Deployment', 'StatefulSet', 'DaemonSet', 'Service'])
export type PatchedKind = z.infer<typeof patchedKindSchema>

const matching = (pattern: string, error: string): z.ZodString =>
  z.string().regex(new RegExp(`^${pattern}$`), { error })

const objectName = matching(OBJECT_NAME, 'must be a name in Kubernetes')

const change = z.strictObject({
  /** If absent, the object is one that the run has deployed from the setup's manifests. */
  namespace: objectName.exactOptional(),
  name: objectName,
})

const selectorChange = change.extend({
  /** How many of the DaemonSet's pods, or of the Service's endpoints, the patch leaves. Default 0. */
  readyAtMost: z.int().min(0).exactOptional(),
})

const labels = z
  .record(z.string(), z.string())
  .refine((all) => Object.keys(all).length > 0, { error: 'must have a label' })

const fewerReplicas = z.strictObject({ spec: z.strictObject({ replicas: z.int().min(0) }) })

/**
 * A merge patch of one object. It has only fields that take pods or endpoints away, and whose old
 * value brings them back. Other fields could run code, delete a claim or release a load balancer.
 */
const objectChangeSchema = z.discriminatedUnion('kind', [
  change.extend({ kind: z.literal('Deployment'), patch: fewerReplicas }),
  change.extend({
    kind: z.literal('StatefulSet'),
    namespace: z
      .never({ error: "must be absent, because only the run's own StatefulSets may be scaled" })
      .exactOptional(),
    patch: fewerReplicas,
  }),
  selectorChange.extend({
    kind: z.literal('DaemonSet'),
    patch: z.strictObject({
      spec: z.strictObject({
        template: z.strictObject({ spec: z.strictObject({ nodeSelector: labels }) }),
      }),
    }),
  }),
  selectorChange.extend({
    kind: z.literal('Service'),
    patch: z.strictObject({ spec: z.strictObject({ selector: labels }) }),
  }),
])
export type ObjectChange = z.infer<typeof objectChangeSchema>

/** A strategic merge patch of a workload that the run has deployed. It may have any field of `spec`. */
export const rolloutSchema = z.strictObject({
  kind: patchedKindSchema.exclude(['Service']),
  name: objectName,
  patch: z.strictObject({ spec: z.record(z.string(), z.unknown()) }),
})
export type Rollout = z.infer<typeof rolloutSchema>

/** An object that exists in the run's namespace for as long as the fault lasts. */
export const createdSchema = z.looseObject({
  apiVersion: matching(`(?:${OBJECT_NAME}/)?[a-z0-9]+`, 'must be VERSION or GROUP/VERSION'),
  kind: matching('[A-Z][A-Za-z0-9]*', 'must be a kind in Kubernetes'),
  metadata: z.looseObject({
    name: objectName,
    namespace: z
      .never({ error: "must be absent, because the object goes into the run's namespace" })
      .exactOptional(),
  }),
})
export type CreatedObject = z.infer<typeof createdSchema>

/** A fault that a user defines. It is plain data, so that plans and runs' folders can hold it. */
export const customFaultSchema = z.strictObject({
  /** The consent names it: `no-dns`. */
  name: matching(FAULT_NAME, 'must be lower-case words with dashes').max(40),
  /** Its description in `zonefall plan`: `scales CoreDNS to zero`. */
  does: z.string().trim().min(1),
  changes: z
    .array(objectChangeSchema)
    .refine((all) => new Set(all.map((one) => pathOf(one))).size === all.length, {
      error: 'must name each object only once',
    })
    .readonly(),
  /** Those of the definition's `changes` that do more than take pods away. */
  rollouts: z.array(rolloutSchema).readonly().exactOptional(),
  creates: z.array(createdSchema).readonly().exactOptional(),
  /** Set if it has functions. Only the process that has defined it knows them. */
  isCode: z.literal(true).exactOptional(),
})
export type CustomFault = z.infer<typeof customFaultSchema>

/** `kube-system/deployment/coredns`, or `deployment/pgbouncer` for one of the run's own objects. */
export function pathOf(object: {
  readonly kind: PatchedKind
  readonly namespace?: string
  readonly name: string
}): string {
  const { kind, namespace, name } = object
  return [...(namespace === undefined ? [] : [namespace]), kind.toLowerCase(), name].join('/')
}

/** Whether a change only takes pods or endpoints away. */
export function isObjectChange(given: unknown): boolean {
  return objectChangeSchema.safeParse(given).success
}

/** The group of an object's API; empty for the core group. */
export function groupOf({ apiVersion }: CreatedObject): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : ''
}

/** `networkchaos.chaos-mesh.org/slow`. Two groups may have the same kind. */
export function createdPathOf(object: CreatedObject): string {
  const kind = [object.kind.toLowerCase(), groupOf(object)].filter(Boolean).join('.')
  return `${kind}/${object.metadata.name}`
}

/** What a consent must list under "customFaults". */
export function consentEntriesOf({
  name,
  changes,
  rollouts = [],
  creates = [],
  isCode,
}: CustomFault): string[] {
  return [
    ...[...changes, ...rollouts].map((one) => `${name}:${pathOf(one)}`),
    ...creates.map((one) => `${name}:create:${createdPathOf(one)}`),
    ...(isCode ? [`${name}:code`] : []),
  ]
}

/** The custom faults of these scenarios, each once. */
export function customFaultsOf(
  scenarios: readonly { readonly options: { readonly customFaults?: readonly CustomFault[] } }[],
): CustomFault[] {
  const all = scenarios.flatMap(({ options }) => options.customFaults ?? [])
  return [...new Map(all.map((fault) => [JSON.stringify(fault), fault])).values()]
}

/** A value that a patch sets. */
export interface PatchedField {
  readonly path: readonly string[]
  readonly value: string | number
}

export function fieldsOf(patch: object, above: readonly string[] = []): PatchedField[] {
  return Object.entries(patch).flatMap(([key, value]: [string, object | string | number]) =>
    typeof value === 'object' ? fieldsOf(value, [...above, key]) : { path: [...above, key], value },
  )
}

/** `spec.replicas to 0` */
export function patchInWords({ patch }: ObjectChange): string {
  return fieldsOf(patch)
    .map(({ path, value }) => `${path.join('.')} to ${JSON.stringify(value)}`)
    .join(', ')
}

/** The proof of a change: at most this many pods or endpoints are left, and more were ready before. */
export function readyAtMostOf(one: ObjectChange): number {
  return one.kind === 'DaemonSet' || one.kind === 'Service'
    ? (one.readyAtMost ?? 0)
    : one.patch.spec.replicas
}

/** What the proof counts. */
export function countedIn(kind: PatchedKind): 'endpoints' | 'pods' {
  return kind === 'Service' ? 'endpoints' : 'pods'
}

/** The faults as people know them: custom ones by their own names, if those are known. */
export function withCustomNames(
  faults: readonly string[],
  customNames: readonly string[] = [],
): string[] {
  return faults.flatMap((name) =>
    name === CUSTOM_FAULT && customNames.length > 0 ? customNames : name,
  )
}
