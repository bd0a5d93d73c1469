import { PreflightError } from '../../../base/model/errors.ts'

export interface Part {
  readonly text: string
  /** The number of lines in the file before this part. */
  readonly above: number
}

/**
 * Splits a file into documents before any of it is parsed, as k8s.io/apimachinery does. First come
 * JSON values that follow one another, and then the parts between lines that begin with `---`.
 */
export function splitDocuments(text: string, file: string): Part[] {
  const parts: Part[] = []
  let begin = 0
  let above = 0
  for (let end = jsonEnd(text, begin); end !== undefined; end = jsonEnd(text, begin)) {
    const json = text.slice(begin, end)
    parts.push({ text: json, above })
    above += json.split('\n').length - 1
    begin = end
  }
  const lines = text.split('\n')
  if (begin > 0) lines[above] = text.slice(begin).split('\n', 1)[0] ?? ''
  for (const [index, line] of lines.entries()) {
    if (index < above || !line.startsWith('---')) continue
    const rest = line.slice(3).trim()
    if (rest !== '' && !rest.startsWith('#')) {
      throw new PreflightError(
        `${file}:${index + 1}: unexpected text after "---": "${rest}". kubectl allows only a comment there.`,
        { hint: 'Put it on the next line.' },
      )
    }
    if (index === above) continue
    parts.push({ text: lines.slice(above, index).join('\n'), above })
    above = index + 1
  }
  return [...parts, { text: lines.slice(above).join('\n'), above }]
}

/** The end of the next JSON object; undefined if the text doesn't continue with one. */
function jsonEnd(text: string, begin: number): number | undefined {
  let depth = 0
  let isQuoted = false
  for (let at = begin; at < text.length; at += 1) {
    const sign = text.charAt(at)
    if (isQuoted) {
      if (sign === '\\') at += 1
      isQuoted = sign !== '"'
      continue
    }
    if (depth === 0 && !'{ \t\n'.includes(sign)) return undefined
    isQuoted = sign === '"'
    if (sign === '{') depth += 1
    if (sign === '}') depth -= 1
    if (sign === '}' && depth === 0) return isJson(text.slice(begin, at + 1)) ? at + 1 : undefined
  }
  return undefined
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text)
    return true
  } catch {
    return false
  }
}
