/** A run checks no types, so the tools of a load refuse what they can't honour. */
import { hasFields, opaqueKindOf } from './value-text.ts'

/** The options of a scenario's `query` that a load's lacks, and what to do instead. */
const INSTEAD: Readonly<Record<string, string>> = {
  pod: 'The clients reach the database as your application does: see the settings writesTo and readsFrom.',
  database: "Name it in the statement, as in 'shop.orders'.",
  timeoutSeconds: "The clients' time limit holds for the whole call.",
}

export function refuseSurplus(usage: string, surplus: readonly unknown[], hint: string = ''): void {
  if (surplus[0] === undefined) return
  throw new TypeError(`${usage} takes no further argument. ${hint}`.trim())
}

export function checkStatement(statement: unknown, parameters: unknown): void {
  if (typeof statement !== 'string' || !Array.isArray(parameters)) {
    throw new TypeError(
      'query() needs a statement as text, then a list of parameters, and then its options.',
    )
  }
  if (parameters.includes(undefined)) {
    throw new TypeError('A parameter of query() is undefined. For NULL, give null.')
  }
  refuseOpaque(parameters)
}

/** The libraries would send a Map as an empty object. */
function refuseOpaque(value: unknown): void {
  const kind = opaqueKindOf(value)
  if (kind !== undefined)
    throw new TypeError(`A parameter of query() has ${kind}. Use lists and plain objects.`)
  if (Array.isArray(value) || (hasFields(value) && value.constructor === Object))
    for (const item of Object.values(value)) refuseOpaque(item)
}

/** @param levels those of the database */
export function consistencyOf(options: unknown, levels: readonly string[]): string | undefined {
  if (options === undefined) return undefined
  if (!hasFields(options) || Array.isArray(options))
    throw new TypeError("The options of query() must be an object: { consistency: 'ALL' }")
  const { consistency, ...others } = options
  const other = Object.keys(others).find((name) => others[name] !== undefined)
  if (other !== undefined)
    throw new TypeError(`A load's query() has no option ${other}. ${INSTEAD[other] ?? ''}`.trim())
  const level = levels.find((one) => one === consistency)
  if (level === consistency) return level
  throw new TypeError(
    levels.length === 0
      ? 'This database has no option consistency.'
      : `The consistency ${JSON.stringify(consistency)} is none of ${levels.join(', ')}.`,
  )
}
