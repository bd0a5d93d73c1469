/**
 * The work that reading may take beyond one pass over the text. All documents of a file share one
 * budget, because a limit for each document would grow with their number.
 */
export interface ReadingBudget {
  /** The maps, lists, keys and scalars that aliases may still stand for. */
  aliasedValues: number
  /** The characters of scalars that aliases may still stand for. */
  aliasedCharacters: number
  /** The characters that may still be parsed again, after a line was indented. */
  reparsedCharacters: number
}

/** In a small document, kubectl stops at about 400,000. It has no limit for characters. */
export const MAX_ALIASED_VALUES = 500_000
export const MAX_ALIASED_MIB = 8

export function newReadingBudget(): ReadingBudget {
  return {
    aliasedValues: MAX_ALIASED_VALUES,
    aliasedCharacters: MAX_ALIASED_MIB * 2 ** 20,
    reparsedCharacters: 2 ** 21,
  }
}

/**
 * Adds the share of one more file, up to a whole budget. So the memory that many files take grows
 * only with their size, and a file with a few aliases is read even after others have spent it all.
 */
export function addShare(budget: ReadingBudget, characters: number): void {
  const whole = newReadingBudget()
  const add = (key: keyof ReadingBudget, share: number): void => {
    budget[key] = Math.min(whole[key], Math.max(budget[key], 0) + share)
  }
  add('aliasedValues', characters / 2)
  add('aliasedCharacters', characters * 8)
  // Parsing again takes time, but keeps no memory.
  budget.reparsedCharacters = whole.reparsedCharacters
}
