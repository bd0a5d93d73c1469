/*
 * The secrets that this process has read. Code that reads a secret adds it here. The terminal and
 * the reports hide them all: see `redact.ts`.
 */
import { betweenCommands } from './command-state.ts'

/** The text that replaces a secret. */
export const REDACTED = '[redacted]'

/** A shorter secret is part of ordinary words. */
export const MIN_SECRET_LENGTH = 6

/** The value of a switch such as `USE_PASSWORD`. Hiding it would garble counts and sentences. */
const SWITCH = /^\s*(?:[01]|yes|no|true|false|on|off)\s*$/i

/** The password of a URL, unless it is a variable. */
const URL_PASSWORD = /(?<=:\/\/[^\s/:@]{0,200}:)(?![$<{])[^\s/]+(?=@(?!sha256:))/g

/** A token or a password in the query of a URL, unless it is a variable. */
const URL_TOKEN =
  /(?<=[?&](?:\w{0,20}[_-])?(?:token|password|sig|signature)=)(?![$<{[])[^\s&#'"]+/gi

/** Names of variables and keys that hold a password, unlike `MYSQL_ALLOW_EMPTY_PASSWORD`. */
const PASSWORD_NAME =
  /(?<!(empty|random_root|onetime)_)(password|passwd|passphrase|pwd|(\b|_)pass|(api|auth|access)_?token|(api|secret|access)_?key|client_?secret)$/i

/** Other names that hold a secret. */
const SECRET_NAME = /(secret|password|passwd|token|access_key|api_?key|credentials?)(_\w*)?$/i

/** These say where a secret is, or only sound like one. Cassandra's tokens are evidence. */
const NO_SECRET_NAME =
  /^(old)?pwd$|_(file|path|dir|name|encryption)$|(pull|existing)_?secret$|(initial|cluster)_token$/i

/** Names of fields whose values are secrets. `token` alone is not among them: Cassandra's tokens are evidence. */
const SECRET_FIELD =
  /^(password|passwd|passphrase|secret|authorization|credentials?|(client-?|private-?)key(-?data)?)$|secret-?access-?key|access-?key-?id|(session|bearer|id|refresh)-?token/i

/** `password = value` in a file of settings. YAML takes a first `*`, `|` or `>` for syntax. */
const PASSWORD_SETTING = /password["']?[ \t]*[=:][ \t]*["'*|>]?([^\s"']{3,})/gi

const ALWAYS_PUBLIC = [
  // A word of many messages, and a usual name of the replication's user.
  'standby',
  // The commands that zonefall prints must still work.
  'npx zonefall run survey --manifests --values --namespace --version helm template kubectl',
]

const secrets = new Set<string>()
let publicNames = new Set(ALWAYS_PUBLIC)
let pattern: RegExp | undefined
let peers: SecretPeers | undefined
betweenCommands(() => {
  secrets.clear()
  publicNames = new Set(ALWAYS_PUBLIC)
  pattern = undefined
})

/** A value that a process has learned. */
export type Learned = readonly [kind: 'secret' | 'public', value: string]

/** The other processes of a run. */
export interface SecretPeers {
  tell(learned: Learned): void
  /** What they have learned since the last call. */
  news(): Learned[]
}

/** From now on, this process knows what these peers know, and the other way round. */
export function setSecretPeers(next: SecretPeers | undefined): void {
  hearPeers()
  peers = next
  for (const value of secrets) peers?.tell(['secret', value])
  for (const name of publicNames) peers?.tell(['public', name])
}

function hearPeers(): void {
  for (const learned of peers?.news() ?? []) remember(learned)
}

/** Returns whether the value is new. */
function remember([kind, value]: Learned): boolean {
  const known = kind === 'secret' ? secrets : publicNames
  if (known.has(value)) return false
  known.add(value)
  pattern = undefined
  return true
}

function learn(learned: Learned): void {
  if (remember(learned)) peers?.tell(learned)
}

/** From now on, hides a value: plain, line by line, and as base64, JSON and URLs spell it. */
export function addSecret(value: string): void {
  if (SWITCH.test(value)) return
  const lines = value.split('\n').filter((line) => line.trim().length >= MIN_SECRET_LENGTH)
  for (const text of [value, ...lines]) if (text.trim() !== '') learn(['secret', text])
}

/** Whether the name of a variable or a key says that its value is a password. */
export function isPasswordName(name: string): boolean {
  return PASSWORD_NAME.test(name)
}

/** Whether the name of a field of some data says that its value is a secret. */
export function isSecretField(name: string): boolean {
  return SECRET_FIELD.test(name)
}

/** Whether a variable or a key holds a secret. A short value counts only as a password. */
export function isSecretEntry(name: string, value: string): boolean {
  if (NO_SECRET_NAME.test(name)) return false
  return isPasswordName(name) || (SECRET_NAME.test(name) && value.length >= MIN_SECRET_LENGTH)
}

/** From now on, hides the passwords in the text of a file. */
export function addPasswordsIn(text: string): void {
  for (const [, password = ''] of text.matchAll(PASSWORD_SETTING)) addSecret(password)
}

/**
 * The same for YAML that can't be parsed, because the parser's message may quote it. A password
 * without quotes is the usual cause of an alias without an anchor, or of a strange block.
 */
export function addPasswordsInBrokenYaml(text: string): void {
  addPasswordsIn(text)
  const anchors = new Set(text.match(/(?<=&)[^\s,[\]{}]+/g))
  for (const [value] of text.matchAll(/(?<=[:-][ \t]{1,40}[*|>!])\S{3,}/g)) {
    // A parser ends the name of an alias at one of these places.
    const names = [value, value.split(/[,[\]{}]/)[0] ?? '', value.split(/[^\w-]/)[0] ?? '']
    if (names.some((name) => anchors.has(name))) continue
    for (const name of names) if (name.length >= 3) addSecret(name)
  }
}

/** The same for an error of helm or kustomize. They quote an alias without an anchor, and a generator's literals. */
export function addPasswordsInMessage(message: string): void {
  addPasswordsIn(message)
  for (const [quoted] of message.matchAll(
    /(?<=unknown anchor ')[^']+|(?<=literal sources \[).*(?=\]:)|(?<=invalid literal source ).*(?=, expected)/g,
  )) {
    addSecret(quoted)
  }
}

/**
 * Never hides this name or a part of it. If the password of the pod `cassandra-0` is `cassandra`,
 * then `[redacted]-0` would only give it away.
 */
export function addPublicName(name: string): void {
  learn(['public', name])
}

/** A text without the known secrets, and without passwords in URLs. */
export function hideSecrets(text: string): string {
  hearPeers()
  pattern ??= secretsPattern()
  return text
    .replace(pattern, REDACTED)
    .replace(URL_PASSWORD, REDACTED)
    .replace(URL_TOKEN, REDACTED)
}

function secretsPattern(): RegExp {
  const names = [...publicNames].join('\0')
  const forms = [...secrets].filter((secret) => !names.includes(secret.trim())).flatMap(spellings)
  // The longest comes first, because one secret may begin with another.
  const choices = [...new Set([REDACTED, ...forms])]
    .toSorted((a, b) => b.length - a.length)
    .map((form) => patternOf(form))
  return new RegExp(choices.join('|'), 'g')
}

function patternOf(form: string): string {
  const escaped = RegExp.escape(form)
  if (form.length < MIN_SECRET_LENGTH) return `(?<=^|\\W|\\s-p)${escaped}(?!\\w)`
  // A Secret's `require` is no part of `requiredDuringScheduling`.
  return /^[a-z]+$/.test(form) ? `${escaped}(?![A-Za-z])` : escaped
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
