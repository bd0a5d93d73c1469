/** Names in an English sentence: `a`, `a and b`, `a, b, and c`. */
export function listOf(names: readonly string[]): string {
  return new Intl.ListFormat('en').format(names)
}
