import type { ConnectOptions } from '../../../traffic/driver/index.ts'
import { logIn, type Session, startSession } from '../../valkey/driver/session.ts'
import type { Options } from '../shards.ts'

/** Connects to one server, and logs in. */
export function connect(to: ConnectOptions<Options>): Promise<Session> {
  return startSession(to, async (session) => {
    const { credentials } = to.login
    if (credentials) await logIn(session, credentials.username, credentials.password)
    if (credentials?.database !== undefined) await session.send('SELECT', credentials.database)
    return session
  })
}
