/** One word of a list that a person wrote. */
export interface ListedWord {
  /** As it was written, with its quotes. */
  readonly text: string
  /** Without its quotes. */
  readonly name: string
  /** The number of its line, from 1. */
  readonly line: number
  /** Whether no other word is on its line. */
  readonly isAlone: boolean
}

/** A name in double quotes, a comment, or a plain word. */
const TOKEN = /"\S+?"(?=[\s,]|$)|#.*|[^\s,]+/gs

/**
 * The words of a list, which spaces, commas or lines separate. A `#` at the start of a word begins a
 * comment, which ends with the line. A name in double quotes may contain `#` and commas.
 */
export function listedWords(list: string): ListedWord[] {
  return list.split(/\r\n?|\n/).flatMap((content, index) => {
    const words = (content.match(TOKEN) ?? []).filter((token) => !token.startsWith('#'))
    return words.map((text) => ({
      text,
      name: /^"(.+)"$/.exec(text)?.[1] ?? text,
      line: index + 1,
      isAlone: words.length === 1,
    }))
  })
}
