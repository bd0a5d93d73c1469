import { nearest } from '../../base/std/nearest.ts'

/** The hint for a filter that matches none of these scenarios. */
export function guessFilter(
  filter: string,
  all: readonly { readonly id: string; readonly file: string }[],
): string {
  const choices = all.flatMap(({ id, file }) => {
    const parts = id.split('/')
    return [...parts, parts.slice(0, -1).join('/'), parts.slice(1).join('/'), id, file]
  })
  const guess = nearest(filter.toLowerCase(), [...new Set(choices)])
  return `${guess === undefined ? '' : `Did you mean ${guess}? `}npx zonefall list shows the scenarios.`
}
