/** What an operator's object says about the number and the places of its servers. */
import type {
  V1Affinity,
  V1NodeAffinity,
  V1ResourceRequirements,
  V1TopologySpreadConstraint,
} from '@kubernetes/client-node'
import { z } from 'zod'
import { parseQuantity } from '../../cluster/kube/quantity.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { POD_FIELDS } from './object-schemas.ts'

type CustomObject = ManifestObject['object']
type Labels = Readonly<Record<string, string>>

/**
 * Gives one outline for each part that must survive on its own, such as a shard.
 *
 * @param beside the other objects of its namespace
 * @throws ZodError for a field of the wrong type
 */
export type ReadOutlines = (object: CustomObject, beside: readonly CustomObject[]) => Outline[]

export interface Outline {
  /** Only if the object has several parts. */
  readonly part?: string
  readonly groups: readonly PodGroup[]
  readonly needsMajority?: boolean
  /** Set if each key is on three of the servers. */
  readonly isSharded?: true
  /** The field for the number of servers. */
  readonly sizeField: string
  /** Says in whole sentences which fields spread the servers over the zones. */
  readonly spreadFix: string
  /** Set if the operator's own settings may spread them. */
  readonly mayBeSpread?: true
  readonly proxies?: readonly ProxyOutline[]
  /** Why these pods are not the whole database. No rule judges them then. */
  readonly doubt?: string | undefined
}

/** The pods through which clients reach the servers. */
export interface ProxyOutline extends Pick<Outline, 'groups' | 'sizeField' | 'spreadFix'> {
  /** That of its workload. */
  readonly name: string
}

/** An outline whose groups have become workloads with these names. */
export interface OutlinedDatabase {
  readonly name: string
  readonly outline: Outline
  readonly groups: ReadonlyMap<string, PodGroup>
}

/** Equal pods: a rack, a pool, or all servers. */
export interface PodGroup extends Placing {
  readonly count: number
  readonly labels: Labels
  readonly role?: Readonly<Partial<Record<'hasData' | 'votes' | 'mayLead', boolean>>>
  readonly rack?: string
  readonly storageClass?: string | undefined
  /** Set if the data is on an `emptyDir`. */
  readonly isEphemeral?: boolean
}

/** Checks the fields that zonefall reads, and gives the value the type of Kubernetes' client. */
function typed<T>(schema: z.ZodType): z.ZodType<T> {
  return schema.pipe(z.custom<T>())
}

const amount = z.coerce
  .string()
  .refine((text) => parseQuantity(text) !== undefined, 'is not a quantity')
const amounts = z.object({ cpu: amount, memory: amount }).partial()

export const FIELDS = {
  count: POD_FIELDS.count,
  labels: POD_FIELDS.texts.default({}),
  metadata: z.object({ labels: POD_FIELDS.texts.default({}) }).prefault({}),
  nodeAffinity: typed<V1NodeAffinity>(POD_FIELDS.nodeAffinity),
  claim: z.object({ storageClassName: z.string().optional() }).prefault({}),
}

/** A claim has priority over the other sources. */
export const volumeSpecSchema = z
  .object({
    persistentVolumeClaim: FIELDS.claim.unwrap(),
    hostPath: z.unknown(),
    emptyDir: z.unknown(),
  })
  .partial()
  .prefault({})
  .transform(({ persistentVolumeClaim: claim, hostPath, emptyDir }) => ({
    storageClass: claim?.storageClassName,
    isEphemeral: !claim && !hostPath && emptyDir !== undefined,
  }))

/** The fields that most operators name as Kubernetes does. */
export const placingSchema = z
  .object({
    nodeSelector: POD_FIELDS.texts,
    affinity: typed<V1Affinity>(POD_FIELDS.placing.affinity),
    topologySpreadConstraints: typed<V1TopologySpreadConstraint[]>(POD_FIELDS.topology),
    resources: typed<V1ResourceRequirements>(
      z.object({ requests: amounts, limits: amounts }).partial(),
    ),
  })
  .partial()
export type Placing = z.infer<typeof placingSchema>

/** A pod template that an operator merges into its own. */
export const templateSchema = z
  .object({
    metadata: FIELDS.metadata,
    spec: placingSchema
      .extend({
        containers: z
          .array(placingSchema.pick({ resources: true }).extend({ name: z.string() }))
          .default([]),
      })
      .prefault({}),
  })
  .prefault({})

/** @param container the name of the server's container */
export function templatePods(
  { metadata, spec }: z.infer<typeof templateSchema>,
  container: string,
  own: Labels,
): Omit<PodGroup, 'count'> {
  const { containers, ...placing } = spec
  const resources = containers.find(({ name }) => name === container)?.resources
  return { ...placing, ...(resources && { resources }), labels: { ...metadata.labels, ...own } }
}

export function specOf<T>(object: CustomObject, spec: z.ZodType<T>): T {
  return z.object({ spec }).parse(object).spec
}

/** Allows one pod with these labels on each host, or in each other such domain. */
export function keptApart(
  matchLabels: Labels,
  topologyKey: string = 'kubernetes.io/hostname',
): V1Affinity {
  const terms = [{ topologyKey, labelSelector: { matchLabels } }]
  return { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } }
}
