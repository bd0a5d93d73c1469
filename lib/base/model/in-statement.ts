/** Quoted texts, quoted names and comments of SQL and CQL. */
const QUOTED = /'(?:[^'\\]|\\.)*'|"[^"]*"|`[^`]*`|\$\$.*?\$\$|--[^\n]*|\/\*.*?\*\//s
const ALL_QUOTED = new RegExp(QUOTED, 'gs')

/** Replaces the matches of a pattern without groups, except within quotes and comments. */
export function replaceInStatement(
  statement: string,
  pattern: RegExp,
  replace: (found: string) => string,
): string {
  const either = new RegExp(`(${QUOTED.source})|${pattern.source}`, 'gis')
  return statement.replaceAll(either, (found, quoted?: string) => quoted ?? replace(found))
}

/** The words and numbers of a statement in upper case, without those in quotes and comments. */
export function wordsOf(statement: string): string[] {
  const bare = statement.replaceAll(ALL_QUOTED, ' ')
  return bare.toUpperCase().match(/\w+/g) ?? []
}

/** The first of those words. Most statements begin with it, and then the rest needn't be read. */
export function verbOf(statement: string): string {
  return /^\s*(\w+)/.exec(statement)?.[1]?.toUpperCase() ?? wordsOf(statement)[0] ?? ''
}

/** Gives each item of a list for `IN (?)` or `VALUES ?` its own `?`. Any other list stays one value. */
export function expandLists(
  statement: string,
  parameters: readonly unknown[],
): [statement: string, parameters: unknown[]] {
  const left = [...parameters]
  const flat: unknown[] = []
  const marksOf = (list: readonly unknown[]): string =>
    list.map((item) => (Array.isArray(item) ? `(${marksOf(item)})` : '?')).join(', ')
  const text = replaceInStatement(statement, /\bIN\s*\(\s*\?\s*\)|\bVALUES\s*\?|\?/, (found) => {
    const taken = left.splice(0, 1)
    const list: unknown[] | undefined =
      found !== '?' && Array.isArray(taken[0]) ? taken[0] : undefined
    flat.push(...(list?.flat(Infinity) ?? taken))
    return list ? found.replace('?', marksOf(list)) : found
  })
  return [text, [...flat, ...left]]
}
