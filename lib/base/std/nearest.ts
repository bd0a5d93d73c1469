import { distance } from 'fastest-levenshtein'

/**
 * The choice that a person most likely meant (the one with the fewest edits), if any is close
 * enough.
 */
export function nearest(typed: string, choices: readonly string[]): string | undefined {
  const ranked = choices
    .map((choice) => ({ choice, edits: distance(typed, choice) }))
    .toSorted((a, b) => a.edits - b.edits)
  const [best] = ranked
  const limit = Math.max(2, Math.floor(typed.length / 3))
  return best && best.edits <= limit ? best.choice : undefined
}
