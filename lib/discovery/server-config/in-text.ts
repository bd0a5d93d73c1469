/** Finds settings in a script, or in a file that doesn't parse. Each match is only a guess. */

const SUBSTITUTION =
  /(?<=["'\s;/\d$])s([/|#@,:~!%+])((?:\\.|(?!\1)[^\\\n]){0,500})\1((?:\\.|(?!\1)[^\\\n]){0,500})\1/g

/** What a script writes: `sed` writes its replacement and not its pattern, and `\n` begins a line. */
export function writtenBy(script: string): string {
  return script
    .replaceAll(/\bsed\b.*/g, (command) =>
      command.replaceAll(SUBSTITUTION, (_all, _mark, pattern: string, replacement: string) => {
        const group = /\((.*?)\\?\)/.exec(pattern)?.[1]?.replaceAll(/\\s[*+]?|[\\^*]/g, '') ?? ''
        return `\n${replacement.replace(/\\+1/, () => group)}\n`
      }),
    )
    .replaceAll(/\\{1,4}n/g, '\n')
}

/** The values of a setting. Each ends at a quote, a flag or the next statement. */
export function valuesInText(name: string, text: string): string[] {
  // The pattern is slow to compile, and most texts don't mention the setting.
  const lower = text.toLowerCase()
  if (name.split(/[^a-z\d]/i).some((word) => !lower.includes(word.toLowerCase()))) return []
  const words = name.replaceAll(/[^a-z\d]/gi, '[-_. ]')
  const separator = String.raw`\\?["']?(?: TO(?= ))?[ \t]*[=: \t][ \t]*(?:\\?["']){0,2}`
  const piece = String.raw`\$\{[^}\n]{0,200}\}|\[[^\]\n]{0,200}\]|[^"'\\;}\n]`
  const end = String.raw`,? -[-a-z]|, | [>|&]|[ \t]*(?:["'\\;}]|$)`
  const setting = String.raw`(?<![a-z\d])${words}${separator}((?:${piece})*?)(?=${end})`
  return Array.from(text.matchAll(new RegExp(setting, 'gim')), ([, value = '']) => value)
}

export const COMMENT = /(?<!\S)(?:#|\/\/ ).*$|(?<=^[ \t]{0,80}|; )-- .*$/gm

/** For a text in an unknown language: removes what is a comment in a shell, YAML, SQL or JavaScript. */
export function withoutComments(text: string): string {
  return text.replaceAll(COMMENT, '')
}
