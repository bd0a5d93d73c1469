import type { ManifestObject } from '../manifest-object.ts'

type Json = null | boolean | number | string | Json[] | { [key: string]: Json }
type Fields = Readonly<Record<string, Json>>

/** The place of a string: the key of its field, or of its list, and the fields next to it. */
export interface Place {
  readonly key: string
  readonly beside: Fields
}

/** Fields whose strings are base64. */
const ENCODED: Readonly<Record<string, string>> = { Secret: 'data', ConfigMap: 'binaryData' }

/**
 * Copies a manifest's object and replaces each string by the result of `change`. The data of a
 * Secret is given as decoded text. Binary data stays as it is.
 */
export function mapStrings<T extends ManifestObject['object']>(
  object: T,
  change: (text: string, place: Place) => string,
): T {
  const inData = (text: string, place: Place): string => {
    const bytes = Buffer.from(text, 'base64')
    const decoded = bytes.toString('utf8')
    const changed = Buffer.from(decoded).equals(bytes) ? change(decoded, place) : decoded
    return changed === decoded ? text : Buffer.from(changed).toString('base64')
  }
  const encoded = ENCODED[object.kind ?? '']
  const copy = Object.fromEntries(
    // Manifests contain only JSON values.
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    Object.entries(object as unknown as Fields).map(([key, value]) => [
      key,
      map(value, key === encoded ? inData : change, { key, beside: {} }),
    ]),
  )
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return copy as unknown as T
}

function map(value: Json, change: (text: string, place: Place) => string, place: Place): Json {
  if (typeof value === 'string') return change(value, place)
  if (Array.isArray(value)) return value.map((item) => map(item, change, place))
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, map(item, change, { key, beside: value })]),
  )
}
