/*
 * The secrets that this process has read. Code that reads a secret adds it here, and code that
 * writes or prints text from a cluster hides them all.
 */

/** The text that replaces a secret. */
export const REDACTED = '[redacted]'

/** A shorter secret is part of ordinary words. */
export const MIN_SECRET_LENGTH = 6

/** The value of a switch such as `USE_PASSWORD`. Hiding it would garble counts and sentences. */
const SWITCH = /^\s*(?:[01]|yes|no|true|false|on|off)\s*$/i

const secrets = new Set<string>()
/** `standby` is a word of many messages, and a usual name of the replication's user. */
const publicNames = new Set(['zonefall', 'standby'])
let pattern: RegExp | undefined

/** From now on, hides a value: plain, line by line, and as base64, JSON and URLs spell it. */
export function addSecret(value: string): void {
  if (SWITCH.test(value)) return
  const lines = value.split('\n').filter((line) => line.trim().length >= MIN_SECRET_LENGTH)
  for (const text of [value, ...lines]) if (text.trim() !== '') secrets.add(text)
  pattern = undefined
}

/**
 * Never hides this name or a part of it. If the password of the pod `cassandra-0` is `cassandra`,
 * then `[redacted]-0` would only give it away.
 */
export function addPublicName(name: string): void {
  publicNames.add(name)
  pattern = undefined
}

/** A text without the known secrets. */
export function hideSecrets(text: string): string {
  pattern ??= secretsPattern()
  return text.replace(pattern, REDACTED)
}

function secretsPattern(): RegExp {
  const forms = [...secrets]
    .filter((secret) => ![...publicNames].some((name) => name.includes(secret.trim())))
    .flatMap(spellings)
  // The longest comes first, because one secret may begin with another.
  const choices = [...new Set([REDACTED, ...forms])]
    .toSorted((a, b) => b.length - a.length)
    .map((form) =>
      form.length >= MIN_SECRET_LENGTH
        ? RegExp.escape(form)
        : `(?<=^|\\W|\\s-p)${RegExp.escape(form)}(?!\\w)`,
    )
  return new RegExp(choices.join('|'), 'g')
}

function spellings(secret: string): string[] {
  const text = secret.trim()
  return [
    text,
    JSON.stringify(text).slice(1, -1),
    encodeURIComponent(text.toWellFormed()),
    // As `set -x` quotes it.
    text.replaceAll("'", String.raw`'\''`),
    // `echo` adds a line break.
    ...[secret, text, `${text}\n`].map((form) => Buffer.from(form).toString('base64')),
  ]
}
