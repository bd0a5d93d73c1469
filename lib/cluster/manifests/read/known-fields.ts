import { createRequire } from 'node:module'
import type { KubernetesObject } from '@kubernetes/client-node'
import { isRecord } from '../../../base/std/fields.ts'
import { nearest } from '../../../base/std/nearest.ts'

/** A type of the Kubernetes API as client-node knows it. */
interface Model {
  getAttributeTypeMap(): readonly { readonly baseName: string; readonly type: string }[]
}

/** A part of an object that has its own type. */
interface Part {
  /**
   * The path in the object, such as `spec.template.spec.containers[0]`; empty for the object
   * itself.
   */
  readonly path: string
  /** The fields that the type has. */
  readonly known: readonly string[]
  /** The fields that the part has. */
  readonly there: readonly string[]
}

/** A value in an object, with the name of its type: `number`, `IntOrString`, `V1Container`. */
export interface Field {
  readonly path: string
  readonly type: string
  readonly value: unknown
}

let loaded: Readonly<Record<string, unknown>> | undefined

/** The client takes long to load, and most surveys of files never ask for it. */
function models(): Readonly<Record<string, unknown>> {
  const found: Readonly<Record<string, unknown>> =
    loaded ?? createRequire(import.meta.url)('@kubernetes/client-node')
  loaded = found
  return found
}

/**
 * The types of lists and maps, which contain the type of their items: `Array<V1Container>` and `{
 * [key: string]: V1Foo; }`.
 */
const LIST = /^(?:Array|Set)<(.+)>$/
const MAP = /^\{ \[key: string\]: (.+); \}$/

/**
 * Fields that client-node's Kubernetes release doesn't know, by the paths that its API server would
 * give: `spec.template.spec.containers[0].img`. Kinds that aren't Kubernetes' own have none. The
 * result is valid only for a cluster of that release. Any other cluster must be asked itself.
 */
export function unknownFields(object: KubernetesObject): string[] {
  return partsOf(object).flatMap(({ path, known, there }) =>
    there.filter((field) => !known.includes(field)).map((field) => joined(path, field)),
  )
}

/** Whether that release has a kind without a CustomResourceDefinition. */
export function isBuiltIn(object: KubernetesObject): boolean {
  const name = modelName(object)
  if (Object.hasOwn(models(), name)) return true
  // If two groups have the kind, the group's name comes first: `CoreV1Event`.
  return name !== '' && Object.keys(models()).some((model) => model.endsWith(name))
}

/** The probable meaning of an unknown field: its right place, or its right spelling. */
export function adviseOnField(object: KubernetesObject, path: string): string {
  const parts = partsOf(object)
  const field = path.slice(path.lastIndexOf('.') + 1)
  const parent = path.slice(0, Math.max(0, path.lastIndexOf('.')))
  const [home, ...others] = parts.filter(({ known }) => known.includes(field))
  if (home && others.length === 0) {
    return `${field} belongs ${home.path === '' ? 'at the top' : `in ${home.path}`}.`
  }
  const beside = parts.find((part) => part.path === parent)?.known ?? []
  const guess = nearest(field, beside)
  if (guess !== undefined) return `Did you mean ${guess}?`
  const where = [object.kind?.toLowerCase(), parent.replaceAll(/\[\d+\]/g, '')]
  return `kubectl explain ${where.filter(Boolean).join('.')} lists the fields that there are.`
}

function partsOf(object: KubernetesObject): Part[] {
  return typedFields(object).flatMap(({ path, type, value }) => {
    const known = modelOf(type)
      ?.getAttributeTypeMap()
      .map(({ baseName }) => baseName)
    return known && isRecord(value) ? [{ path, known, there: Object.keys(value) }] : []
  })
}

/** The object and all values in it. An unknown field has an empty type. */
export function typedFields(object: KubernetesObject): Field[] {
  return fieldsOf(object, modelName(object), '')
}

function fieldsOf(value: unknown, type: string, path: string): Field[] {
  const item = LIST.exec(type)?.[1]
  if (item !== undefined) {
    if (!Array.isArray(value)) return []
    return value.flatMap((one, index) => fieldsOf(one, item, `${path}[${index}]`))
  }
  const each = MAP.exec(type)?.[1]
  const fields = modelOf(type)?.getAttributeTypeMap()
  const inner = isRecord(value) && (each ?? fields) ? Object.entries(value) : []
  const typeOf = (key: string): string =>
    each ?? fields?.find(({ baseName }) => baseName === key)?.type ?? ''
  return [
    { path, type, value },
    ...inner.flatMap(([key, one]) => fieldsOf(one, typeOf(key), joined(path, key))),
  ]
}

function joined(path: string, field: string): string {
  return path === '' ? field : `${path}.${field}`
}

/**
 * The name of client-node's type, such as `V1StatefulSet`; empty for a group that isn't Kubernetes'
 * own.
 */
function modelName({ apiVersion = '', kind = '' }: KubernetesObject): string {
  const [version = '', group = ''] = apiVersion.split('/').toReversed()
  if (group.includes('.') && !group.endsWith('.k8s.io')) return ''
  return `${version.charAt(0).toUpperCase()}${version.slice(1)}${kind}`
}

function modelOf(name: string): Model | undefined {
  const found = Object.hasOwn(models(), name) ? models()[name] : undefined
  return isModel(found) ? found : undefined
}

function isModel(value: unknown): value is Model {
  return typeof value === 'function' && 'getAttributeTypeMap' in value
}
