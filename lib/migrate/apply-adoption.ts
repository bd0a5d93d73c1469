import { hash } from 'node:crypto'
import type { KubernetesObject } from '@kubernetes/client-node'
import { type Cluster, explainApiError, orAbsent } from '../cluster/kube/client/cluster.ts'
import type { ManifestObject } from '../cluster/manifests/manifest-object.ts'
import { isClusterScoped } from '../cluster/manifests/transform/transforms.ts'
import { PreflightError } from '../base/model/errors.ts'
import { type AdoptionObject, MIGRATION_LABEL } from './adoption-objects.ts'
import type { MigrationPlan } from './plan.ts'

/** Functions that are called during an adoption. */
export interface AdoptionListener {
  /** Is told about each object that is created, and about each that existed. */
  readonly tell: (text: string) => void
  /** Called before the first StatefulSet is created, whose pods will write to the copies. */
  readonly beforePods: () => Promise<void>
}

/**
 * Creates the volumes and claims of a migration, and then the objects of the manifests. Existing
 * objects are not changed, so that it can be called again after it was cut off. All created objects
 * carry the migration's label, by which they are found again, except for namespaces. An undo has to
 * leave those, because others may put things into them.
 *
 * @throws PreflightError for a volume or a claim of that name that something else made
 */
export async function applyAdoption(
  cluster: Cluster,
  plan: MigrationPlan,
  adopted: readonly AdoptionObject[],
  manifests: readonly ManifestObject[],
  { tell, beforePods }: AdoptionListener,
): Promise<void> {
  const { namespace, token } = plan
  for (const object of adopted) {
    const found = await createOrFind(cluster, labelled(object, token), namespace, tell)
    if (found !== undefined && found.metadata?.labels?.[MIGRATION_LABEL] !== token) {
      throw new PreflightError(
        `${object.kind ?? '?'} ${object.metadata.name} is there already, and this migration did not make it.`,
        { hint: 'Choose another namespace, or delete it.' },
      )
    }
  }
  const first = manifests.find(({ object }) => object.kind === 'StatefulSet')?.object
  for (const { object } of manifests) {
    if (object === first) await beforePods()
    const made = object.kind === 'Namespace' ? object : labelled(object, token)
    await createOrFind(cluster, made, namespace, tell)
  }
}

export async function ensureNamespace(
  { core }: Cluster,
  name: string,
  tell: (text: string) => void,
): Promise<void> {
  if (await orAbsent(core.readNamespace({ name }))) return
  await core.createNamespace({ body: { metadata: { name } } })
  tell(`created Namespace ${name}`)
}

/** The API server adds defaults to an object, so only this shows whether its manifest has changed. */
const DIGEST = 'zonefall.io/manifest-digest'

const digestOf = (object: KubernetesObject): string => hash('sha256', JSON.stringify(object))

/** False also for an object without a digest, which releases up to 0.5.0 have made. */
export function isMadeFrom(live: KubernetesObject, manifest: KubernetesObject): boolean {
  return live.metadata?.annotations?.[DIGEST] === digestOf(manifest)
}

function labelled(object: ManifestObject['object'], token: string): ManifestObject['object'] {
  const { metadata } = object
  const labels = { ...metadata.labels, [MIGRATION_LABEL]: token }
  const annotations = { ...metadata.annotations, [DIGEST]: digestOf(object) }
  return { ...object, metadata: Object.assign({}, metadata, { labels, annotations }) }
}

/** The existing object; undefined when it was created. */
async function createOrFind(
  cluster: Cluster,
  object: KubernetesObject & { readonly metadata: { readonly name: string } },
  namespace: string,
  tell: (text: string) => void,
): Promise<KubernetesObject | undefined> {
  const { apiVersion = '', kind = '', metadata } = object
  const placed = isClusterScoped(kind)
    ? object
    : { ...object, metadata: Object.assign({ namespace }, metadata) }
  const found = await orAbsent(
    cluster.objects.read({ apiVersion, kind, metadata: placed.metadata }),
  )
  if (found) {
    tell(`${kind} ${metadata.name} is there`)
    return found
  }
  try {
    await cluster.objects.create(placed)
  } catch (error) {
    throw new PreflightError(
      `${kind} ${metadata.name} could not be created: ${explainApiError(error)}`,
      { cause: error },
    )
  }
  tell(`created ${kind} ${metadata.name}`)
  return undefined
}
