import { betweenCommands } from './command-state.ts'
import {
  addSecret,
  hideSecrets,
  isSecretEntry,
  isSecretField,
  MIN_SECRET_LENGTH,
  REDACTED,
} from './known-secrets.ts'

/**
 * Fields that quote others even if they have only one word. Any other single word is an id, a name
 * or a state. Programs read those, so they stay, even if a password is `unknown`.
 */
const QUOTING_FIELD = /^(text|message|error|summary|detail|line|seen|assumed)$/

/** A copy of plain data with the values of secret fields hidden, and known secrets in any text. */
export function redactData<T>(data: T, secrets: readonly string[] = []): T {
  // A copy of the same form: only texts differ.
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  return redactValue(data, undefined, secrets) as T
}

/**
 * A text with each known secret hidden. Secrets with fewer than 6 characters are ignored, because
 * they would hide ordinary words.
 */
export function redactText(text: string, secrets: readonly string[]): string {
  return secrets
    .filter((secret) => secret.length >= MIN_SECRET_LENGTH)
    .reduce((result, secret) => result.replaceAll(secret, REDACTED), text)
}

/** The values of this process's variables whose names say that they are secret. */
export function secretsOfEnvironment(): string[] {
  return Object.entries(process.env)
    .filter(([name, value = '']) => isSecretEntry(name, value))
    .map(([, value = '']) => value)
    .filter((value) => value.length >= MIN_SECRET_LENGTH)
}

function addSecretsOfEnvironment(): void {
  for (const secret of secretsOfEnvironment()) addSecret(secret)
}

/** From now on, all that this process prints is redacted, so that no command has to remember it. */
export function redactTerminal(): void {
  addSecretsOfEnvironment()
  betweenCommands(addSecretsOfEnvironment)
  for (const stream of [process.stdout, process.stderr]) {
    const write = stream.write.bind(stream)
    stream.write = (chunk: unknown, ...rest: unknown[]): boolean => {
      const safe = typeof chunk === 'string' ? redactOutput(chunk) : chunk
      return Reflect.apply(write, stream, [safe, ...rest]) === true
    }
  }
}

/** A text without the known secrets. JSON stays valid, and keeps its numbers, ids and states. */
export function redactOutput(text: string): string {
  if (!/^[[{]/.test(text)) return hideSecrets(text)
  let isChanged = false
  try {
    const data: unknown = JSON.parse(text, (field, value: unknown) => {
      const safe = typeof value === 'string' ? hideInField(field, value) : value
      isChanged ||= safe !== value
      return safe
    })
    return isChanged ? `${JSON.stringify(data, null, 2)}\n` : text
  } catch {
    return hideSecrets(text)
  }
}

function hideInField(field: string, value: string): string {
  const mayQuote = field !== 'title' && (/[^\w./-]/.test(value) || QUOTING_FIELD.test(field))
  return mayQuote ? hideSecrets(value) : value
}

function redactValue(
  value: unknown,
  field: string | undefined,
  secrets: readonly string[],
): unknown {
  if (typeof value === 'string') {
    if (isSecretField(field ?? '')) return REDACTED
    return redactText(hideInField(field ?? '', value), secrets)
  }
  if (Array.isArray(value)) return value.map((item) => redactValue(item, field, secrets))
  if (value !== null && typeof value === 'object' && !(value instanceof Date)) {
    return Object.fromEntries(
      Object.entries(value).map(([name, item]) => [name, redactValue(item, name, secrets)]),
    )
  }
  return value
}
