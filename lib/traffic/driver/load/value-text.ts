/** The text by which a value of a receipt is compared with the stored one. */
export function textOf(value: unknown): string {
  // oxlint-disable-next-line typescript/no-base-to-string -- It is no object.
  if (typeof value !== 'object') return String(value)
  if (value instanceof Date) return value.toISOString()
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex')
  if (!hasFields(value)) return String(JSON.parse(JSON.stringify(value)))
  const names = Object.keys(value).toSorted()
  return JSON.stringify(names.map((name) => [name, textOf(value[name])]))
}

export function hasFields(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false
  return !(value instanceof Uint8Array || 'toJSON' in value)
}
