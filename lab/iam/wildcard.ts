/** Whether a text matches one of IAM's patterns: `*` stands for any text, `?` for one character. */
export function matches(pattern: string, text: string, ignoreCase = false): boolean {
  const expression = pattern.replaceAll(/[*?]|[^*?]+/g, (part) =>
    part === '*' ? '[^]*' : part === '?' ? '[^]' : RegExp.escape(part),
  )
  return new RegExp(`^${expression}$`, ignoreCase ? 'iu' : 'u').test(text)
}

const ARN_PARTS = 6

/**
 * Whether an ARN matches a pattern. A `*` matches only within one part of an ARN, except in the
 * last part. Source: IAM user guide, "Identifiers for AWS resources" and "Resource".
 */
export function matchesArn(pattern: string, arn: string): boolean {
  if (pattern === '*') return true
  const wanted = partsOf(pattern)
  const parts = partsOf(arn)
  return (
    wanted.length === ARN_PARTS &&
    parts.length === ARN_PARTS &&
    wanted.every((part, index) => matches(part, parts[index] ?? ''))
  )
}

function partsOf(arn: string): readonly string[] {
  const all = arn.split(':')
  const last = all.slice(ARN_PARTS - 1)
  return last.length === 0 ? all : [...all.slice(0, ARN_PARTS - 1), last.join(':')]
}
