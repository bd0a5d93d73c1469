/** A scalar that has no valid value. */
export class ScalarError extends Error {}

const CORE = 'tag:yaml.org,2002:'

const WORDS: ReadonlyMap<string, boolean | number | null> = new Map<
  string,
  boolean | number | null
>([
  ...spellings(['y', 'yes', 'true', 'on'], true),
  ...spellings(['n', 'no', 'false', 'off'], false),
  ...spellings(['null'], null),
  ['', null] as const,
  ['~', null] as const,
  ...['.nan', '.NaN', '.NAN'].map((word) => [word, Number.NaN] as const),
  ...['.inf', '.Inf', '.INF'].flatMap(
    (word) =>
      [
        [word, Infinity],
        [`+${word}`, Infinity],
        [`-${word}`, -Infinity],
      ] as const,
  ),
])

/** The spellings that YAML accepts: lower case, with a capital, and in capitals. `yEs` is text. */
function spellings<T>(words: readonly string[], value: T): (readonly [string, T])[] {
  return words.flatMap((word) =>
    [word, word.charAt(0).toUpperCase() + word.slice(1), word.toUpperCase()].map(
      (spelling) => [spelling, value] as const,
    ),
  )
}

/**
 * The value of a scalar that has no quotes, or has a tag, with kubectl's results. That is YAML 1.1
 * without numbers to the base 60 and with dates as text (`resolve.go` of go.yaml.in/yaml 2.4).
 *
 * @param tag the full name; empty if the text has none
 * @throws ScalarError when the tag and the text don't fit together
 */
export function resolveScalar(text: string, tag = ''): unknown {
  const wanted = tag.startsWith(CORE) ? tag.slice(CORE.length) : tag
  switch (wanted) {
    case '':
      return plainValue(text)
    case 'binary':
      return decodeBase64(text)
    case 'bool':
    case 'int':
    case 'float':
    case 'null': {
      const value = plainValue(text)
      if (kindOf(value) === wanted || (wanted === 'float' && kindOf(value) === 'int')) return value
      throw new ScalarError(`"${text}" is no ${wanted}`)
    }
    default:
      return text
  }
}

function plainValue(text: string): unknown {
  const word = WORDS.get(text)
  if (word !== undefined) return word
  if (!/^[-+.\d]/.test(text)) return text
  // Only for these numbers does Go check the places of the underscores.
  if (text.startsWith('.') && /(?<!\d)_|_(?!\d)/.test(text)) return text
  const digits = text.replaceAll('_', '')
  return intOf(digits) ?? floatOf(digits) ?? text
}

const LARGEST = 2n ** 64n - 1n
const SMALLEST = -(2n ** 63n)

/**
 * The integer in a text; undefined for any other form and for more than 64 bits. `089` is a float.
 */
function intOf(text: string): number | undefined {
  const [, sign, octal, other] =
    /^([-+]?)(?:0([0-7]+)|(0|[1-9]\d*|0x[\da-f]+|0o[0-7]+|0b[01]+))$/i.exec(text) ?? []
  if (octal === undefined && other === undefined) return undefined
  const size = BigInt(other?.toLowerCase() ?? `0o${octal}`)
  const value = sign === '-' ? -size : size
  return value > LARGEST || value < SMALLEST ? undefined : Number(value)
}

function floatOf(text: string): number | undefined {
  if (!/^[-+]?(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?$/i.test(text)) return undefined
  const value = Number(text)
  return Number.isFinite(value) ? value : undefined
}

function kindOf(value: unknown): string {
  if (value === null) return 'null'
  if (typeof value === 'boolean') return 'bool'
  if (typeof value !== 'number') return 'str'
  return Number.isInteger(value) ? 'int' : 'float'
}

function decodeBase64(text: string): string {
  const bytes = Buffer.from(text, 'base64')
  if (bytes.toString('base64') !== text.replaceAll(/[\r\n]/g, '')) {
    throw new ScalarError('what follows !!binary is not base64')
  }
  return bytes.toString('utf8')
}

/**
 * A key as text, because JSON has no other keys. `1: a` has the key "1", and `on: a` has the key
 * "true".
 *
 * @throws ScalarError for null, a list or a map, which can't be written as a text
 */
export function keyText(key: unknown): string {
  if (typeof key === 'string') return key
  if (typeof key === 'boolean' || typeof key === 'number') return String(key)
  throw new ScalarError('a key is null, a list or a map')
}
