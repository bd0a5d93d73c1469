/** Names in an English sentence: `a`, `a and b`, `a, b, and c`. */
export function listOf(names: readonly string[]): string {
  return new Intl.ListFormat('en').format(names)
}

/** At most `most` names, and how many are left out: `a, b and 3 more`. */
export function firstFew(names: readonly string[], most: number): string {
  const rest = names.length - most
  return names.slice(0, most).join(', ') + (rest > 0 ? ` and ${rest} more` : '')
}
