import { inspect } from 'node:util'

const MAX_LENGTH = 200

/** Values as a short line for the evidence: `[ { sum: 5 } ], 'a'`. */
export function showValues(...values: readonly unknown[]): string {
  return values
    .map((value) => {
      if (value instanceof Promise) return 'a promise'
      const text = inspect(value instanceof Error ? value.message : value, {
        breakLength: Infinity,
        compact: true,
        depth: 3,
        maxArrayLength: 10,
      })
      return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}…` : text
    })
    .join(', ')
}
