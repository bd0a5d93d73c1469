import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto'
import { closeSync, fstatSync, openSync, readSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  addSecret,
  type Learned,
  type SecretPeers,
  setSecretPeers,
} from '../../base/std/known-secrets.ts'
import { secretsOfEnvironment } from '../../base/std/redact.ts'

/*
 * The processes of a run tell each other their secrets through a temporary file. A killed run
 * leaves that file behind, so it is encrypted, with a key that only the living processes have.
 */

const FILE_VARIABLE = 'ZONEFALL_SHARING_FILE'
const KEY_VARIABLE = 'ZONEFALL_SHARING_SECRET'
const CIPHER = 'aes-256-gcm'

export interface Sharing {
  /** The variables with which a worker joins. */
  readonly env: Readonly<Record<string, string>>
  /** Removes the file. This process keeps all that it has learned. */
  end(): void
}

/** Shares the supervisor's secrets with the workers that it starts. */
export function shareSecrets(): Sharing {
  const key = randomBytes(32)
  const file = join(tmpdir(), `zonefall-shared-${randomBytes(8).toString('hex')}`)
  const descriptor = openSync(file, 'ax+', 0o600)
  for (const secret of secretsOfEnvironment()) addSecret(secret)
  setSecretPeers(peersIn(descriptor, key))
  let isEnded = false
  return {
    env: { [FILE_VARIABLE]: file, [KEY_VARIABLE]: key.toString('hex') },
    end: () => {
      if (isEnded) return
      isEnded = true
      setSecretPeers(undefined)
      closeSync(descriptor)
      rmSync(file, { force: true })
    },
  }
}

/** Makes a worker know the secrets of all processes of its run. */
export function joinSecrets(): void {
  const { [FILE_VARIABLE]: file, [KEY_VARIABLE]: key } = process.env
  if (!file || !key) return
  setSecretPeers(peersIn(openSync(file, 'a+', 0o600), Buffer.from(key, 'hex')))
}

function peersIn(descriptor: number, key: Buffer): SecretPeers {
  let position = 0
  return {
    tell: (learned) => {
      try {
        // The first line break ends a line that a full disk has cut off.
        writeSync(descriptor, `\n${encrypt(learned, key)}\n`)
      } catch {
        // A full disk must not hold up the undo. This process still hides the value.
      }
    },
    news: () => {
      const { size } = fstatSync(descriptor)
      if (size <= position) return []
      const bytes = Buffer.alloc(size - position)
      const text = bytes.toString('latin1', 0, readSync(descriptor, bytes, { position }))
      const whole = text.slice(0, text.lastIndexOf('\n') + 1)
      position += whole.length
      return whole.split('\n').flatMap((line) => (line === '' ? [] : decrypt(line, key)))
    },
  }
}

function encrypt(learned: Learned, key: Buffer): string {
  const nonce = randomBytes(12)
  const cipher = createCipheriv(CIPHER, key, nonce)
  const data = Buffer.concat([cipher.update(JSON.stringify(learned)), cipher.final()])
  return Buffer.concat([nonce, cipher.getAuthTag(), data]).toString('base64')
}

/** Empty for a line that was cut off. */
function decrypt(line: string, key: Buffer): Learned[] {
  const bytes = Buffer.from(line, 'base64')
  try {
    const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, 12), { authTagLength: 16 })
    decipher.setAuthTag(bytes.subarray(12, 28))
    const data = Buffer.concat([decipher.update(bytes.subarray(28)), decipher.final()])
    const learned: Learned = JSON.parse(data.toString())
    return [learned]
  } catch {
    return []
  }
}
