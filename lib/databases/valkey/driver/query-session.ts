import { ErrorReply } from '@redis/client'
import { type QuerySession, UnsupportedError } from '../../../traffic/driver/index.ts'
import { info, type Session } from './session.ts'

const USAGE = "A command of Valkey is a list of strings, numbers or bytes: ['SET', 'stock', 5]."

/** A connection for a scenario's own commands. */
export function querySessionOf(session: Session): QuerySession {
  return {
    role: async () =>
      (await info(session, 'replication')).get('role') === 'master' ? 'primary' : 'replica',
    async command(command) {
      if (!Array.isArray(command) || command.length === 0) throw new UnsupportedError(USAGE)
      return session.send(...command.map((word) => wordOf(word)))
    },
    // The protocol defines the first word of an error as its code.
    codeOf: (error) => (error instanceof ErrorReply ? error.message.split(' ')[0] : undefined),
    close: session.close,
  }
}

function wordOf(word: unknown): string | Buffer {
  if (typeof word === 'string' || typeof word === 'number') return String(word)
  if (word instanceof Uint8Array) return Buffer.from(word)
  throw new UnsupportedError(USAGE)
}
