import {
  addPasswordsIn,
  addPublicName,
  addSecret,
  isPasswordName,
  isSecretEntry,
  MIN_SECRET_LENGTH,
} from '../../../base/std/known-secrets.ts'
import { isRecord } from '../../../base/std/fields.ts'

/**
 * Makes this process hide the secrets in an object: the values of a Secret, and passwords in
 * variables and ConfigMaps. A short value, such as a port, counts only as a password.
 */
export function addSecretsOf(object: unknown): void {
  if (!isRecord(object)) return
  const { kind, metadata, data, stringData } = object
  for (const [key, value] of texts(metadata)) {
    if (key === 'namespace' || (key === 'name' && kind !== 'Secret')) addPublicName(value)
  }
  if (kind !== 'Secret') {
    for (const [key, value] of [...texts(data), ...variables(object)]) {
      if (isSecretEntry(key, value)) addSecret(value)
    }
    for (const [, file] of texts(data)) {
      for (const password of passwordsOfSettings(file)) addSecret(password)
    }
    return
  }
  const decoded = texts(data).map(([key, value]): Entry => [
    key,
    Buffer.from(value, 'base64').toString(),
  ])
  for (const [key, value] of [...decoded, ...texts(stringData)]) {
    if (value.trim().length >= MIN_SECRET_LENGTH || isPasswordName(key)) addSecret(value)
    addPasswordsIn(value)
  }
}

type Entry = readonly [key: string, value: string]

/** A line such as `password = value`. A value that begins like a variable or a template is none. */
const SETTING = /^[ \t]*([\w.-]+)[ \t]*[=:][ \t]*["']?([^\s"'$`{<%|>][^\s"']{2,})["']?[ \t]*\r?$/gm

/** The passwords in a ConfigMap's file, which may also be a script that only passes one on. */
function passwordsOfSettings(file: string): string[] {
  return [...file.matchAll(SETTING)].flatMap(([, key = '', value = '']) =>
    isPasswordName(key) && isSecretEntry(key, value) ? [value] : [],
  )
}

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
