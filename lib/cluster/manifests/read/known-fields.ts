import * as clientNode from '@kubernetes/client-node'
import type { KubernetesObject } from '@kubernetes/client-node'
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

const MODELS: Readonly<Record<string, unknown>> = clientNode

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
  return partsOf(object, modelName(object), '').flatMap(({ path, known, there }) =>
    there.filter((field) => !known.includes(field)).map((field) => joined(path, field)),
  )
}

/** Whether that release has a kind without a CustomResourceDefinition. */
export function isBuiltIn(object: KubernetesObject): boolean {
  const name = modelName(object)
  // If two groups have the kind, the group's name comes first: `CoreV1Event`.
  return name !== '' && Object.keys(MODELS).some((model) => model.endsWith(name))
}

/** The probable meaning of an unknown field: its right place, or its right spelling. */
export function adviseOnField(object: KubernetesObject, path: string): string {
  const parts = partsOf(object, modelName(object), '')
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

function partsOf(value: unknown, type: string, path: string): Part[] {
  const item = LIST.exec(type)?.[1]
  if (item !== undefined) {
    if (!Array.isArray(value)) return []
    return value.flatMap((one, index) => partsOf(one, item, `${path}[${index}]`))
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return []
  const entries = Object.entries(value)
  const each = MAP.exec(type)?.[1]
  if (each !== undefined) {
    return entries.flatMap(([key, one]) => partsOf(one, each, joined(path, key)))
  }
  const fields = modelOf(type)?.getAttributeTypeMap()
  if (!fields) return []
  const types = new Map(fields.map((field) => [field.baseName, field.type]))
  return [
    { path, known: [...types.keys()], there: entries.map(([key]) => key) },
    ...entries.flatMap(([key, one]) => partsOf(one, types.get(key) ?? '', joined(path, key))),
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
  const found = Object.hasOwn(MODELS, name) ? MODELS[name] : undefined
  return isModel(found) ? found : undefined
}

function isModel(value: unknown): value is Model {
  return typeof value === 'function' && 'getAttributeTypeMap' in value
}
