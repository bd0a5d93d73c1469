import { addPublicName, addSecret, MIN_SECRET_LENGTH } from '../../../base/std/known-secrets.ts'
import { isRecord } from '../without-nulls.ts'

/** Names of variables and keys that hold a password, unlike `MYSQL_ALLOW_EMPTY_PASSWORD`. */
const PASSWORD = /(?<!(empty|random_root|onetime)_)(password|passwd|passphrase|(\b|_)(pass|pwd))$/i

/** `password = value` in a file of settings. YAML takes a first `*`, `|` or `>` for syntax. */
const PASSWORD_SETTING = /password["']?[ \t]*[=:][ \t]*["'*|>]?([^\s"']{3,})/gi

/**
 * Makes this process hide the secrets in an object: the values of a Secret, and passwords in
 * variables and ConfigMaps. A short value, such as a port, counts only as a password.
 */
export function addSecretsOf(object: unknown): void {
  if (!isRecord(object)) return
  const { kind, metadata, data, stringData } = object
  if (kind !== 'Secret') {
    if (isRecord(metadata) && typeof metadata['name'] === 'string') addPublicName(metadata['name'])
    for (const [key, value] of [...texts(data), ...variables(object)]) {
      if (PASSWORD.test(key)) addSecret(value)
    }
    return
  }
  const decoded = texts(data).map(([key, value]): Entry => [
    key,
    Buffer.from(value, 'base64').toString(),
  ])
  for (const [key, value] of [...decoded, ...texts(stringData)]) {
    if (value.trim().length >= MIN_SECRET_LENGTH || PASSWORD.test(key)) addSecret(value)
    addPasswordsIn(value)
  }
}

/** Makes this process hide the passwords in the text of a file. */
export function addPasswordsIn(text: string): void {
  for (const [, password = ''] of text.matchAll(PASSWORD_SETTING)) addSecret(password)
}

type Entry = readonly [key: string, value: string]

function texts(map: unknown): Entry[] {
  if (!isRecord(map)) return []
  return Object.entries(map).flatMap(([key, value]) =>
    typeof value === 'string' ? [[key, value] as const] : [],
  )
}

/** The variables with a literal value, at any depth. */
function variables(part: unknown): Entry[] {
  if (Array.isArray(part)) return part.flatMap(variables)
  if (!isRecord(part)) return []
  const { name, value } = part
  if (typeof name === 'string' && (typeof value === 'string' || typeof value === 'number')) {
    return [[name, String(value)]]
  }
  return Object.values(part).flatMap(variables)
}
