import { hideSecrets } from '../../../base/std/known-secrets.ts'
import { redactData } from '../../../base/std/redact.ts'

/** A copy of a user's value for printing. Once it is printed, escapes or a cut could disguise a secret. */
export function withoutSecrets(
  value: unknown,
  field = '',
  copies = new Map<unknown, object>(),
): unknown {
  if (typeof value === 'string') return redactData({ [field]: hideSecrets(value) })[field]
  if (!isRecordOrList(value)) return value
  const known = copies.get(value)
  if (known) return known
  const copy = Array.isArray(value) ? [] : {}
  copies.set(value, copy)
  for (const [key, item] of Object.entries(value))
    Reflect.set(copy, key, withoutSecrets(item, key, copies))
  return copy
}

/** Rows of some drivers are instances of a class. vitest's patterns are no data. */
export function isRecordOrList(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || 'asymmetricMatch' in value) return false
  if (Symbol.for('nodejs.util.inspect.custom') in value) return false
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]'
}
