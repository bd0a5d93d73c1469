import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { isRecord, groupKindOf, valueAt } from '../../base/std/fields.ts'
import type { Release } from '../../discovery/survey/repository/releases.ts'
import { isKubernetesOwn } from '../../cluster/manifests/without-nulls.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { productOf } from '../../discovery/recognition/products.ts'
import { allSystems } from '../../discovery/topology/catalog.ts'
import { discover } from '../../discovery/topology/discover.ts'
import { viewOfObjects } from '../../discovery/topology/view-of-objects.ts'

/** What charts add to the name of a database: `postgresql-ha`, `timescaledb-single`. */
const LAYOUT =
  /-(ha|(innodb)?cluster|single|standalone|distributed|replication|replicaset|sentinel|chart|helm)$/

/** The title of the database that a release installs, by its chart, its name or its values. */
export function databaseIn({ chart, repository = '', name, values }: Release): string | undefined {
  // The release of an operator or an exporter often has the name of its database.
  if (/operator|exporter/.test(chart)) return undefined
  const [image = chart] = allSystems().flatMap((one) => one.imageOfChart?.(chart, repository) ?? [])
  const names = [image, ...namesIn(values)]
  return [...names, name]
    .map((one) => productOf(one) ?? productOf(one.replace(LAYOUT, '')))
    .find((product) => product !== undefined)?.title
}

/** The title of the first known database that a text mentions. */
export function databaseMentionedIn(text: string): string | undefined {
  for (const word of new Set(text.toLowerCase().match(/[a-z][a-z\d]{3,}/g))) {
    const product = productOf(word)
    if (product) return product.title
  }
  return undefined
}

/** The images in values, and the subcharts that they enable. */
function namesIn(values: unknown, key = ''): string[] {
  if (typeof values === 'string') return /^(image|repository|imageName)$/.test(key) ? [values] : []
  if (Array.isArray(values)) return values.flatMap((item: unknown) => namesIn(item))
  if (!isRecord(values) || values['enabled'] === false || /^init/i.test(key)) return []
  return [
    ...(values['enabled'] === true ? [key] : []),
    ...Object.entries(values).flatMap(([inner, value]) => namesIn(value, inner)),
  ]
}

const WORKLOADS = new Set(['StatefulSet', 'Deployment', 'Pod'])
const byKind = new Map<string, boolean>()

/** Whether objects of this kind can count as a database. */
export function mayBeDatabase(one: ManifestObject): boolean {
  const { apiVersion, kind = '' } = one.object
  if (isKubernetesOwn(apiVersion)) return WORKLOADS.has(kind)
  if (valueAt(one.object, 'spec.template.spec.containers') !== undefined) return true
  const known = byKind.get(groupKindOf(one.object)) ?? counts(one)
  byKind.set(groupKindOf(one.object), known)
  return known
}

function counts(one: ManifestObject): boolean {
  try {
    return discover(viewOfObjects([one]).view).length > 0
  } catch (error) {
    // Only the kinds that a survey reads are checked.
    if (error instanceof PreflightError) return true
    throw error
  }
}
