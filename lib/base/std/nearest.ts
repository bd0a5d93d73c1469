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

/** The hint for a word that is none of the choices. */
export function chooseFrom(typed: string, choices: readonly string[]): string {
  const guess = nearest(typed, choices)
  const list = `Choose from: ${choices.join(', ') || 'none'}.`
  return guess === undefined ? list : `Did you mean ${guess}? ${list}`
}
