import { isCertificateProblem, loginRefused } from '../../../traffic/driver/login/login-problem.ts'
import { budgetMs } from '../../../base/std/budgets.ts'
import { before } from '../../../traffic/driver/client/connecting.ts'
import type { SqlDriver } from '../../sql/pod-connection.ts'
import { codeOf } from '../../../traffic/driver/client/operation-outcome.ts'
import { connectTo, query } from './connection.ts'
import { messageOf } from '../../../base/std/message-of.ts'

/** read_only_sql_transaction */
const READ_ONLY = '25006'
/** invalid_authorization_specification, invalid_password */
const LOGIN_REFUSED = ['28000', '28P01']
/** SQLSTATE: five letters or digits. Errors of the connection have other codes, or none. */
const SQLSTATE = /^(?=.*\d)[0-9A-Z]{5}$/
/** Connection exceptions, and the end of a connection by the server. */
const CONNECTION_LOST = /^(?:08|57P0)/

/** The harness's own connections with PostgreSQL. */
export const postgresqlDriver: SqlDriver = {
  async connect(localPort, login, onLost) {
    const late = new AbortController()
    const { client, socket } = await before(
      budgetMs('apiReachable'),
      () => late.abort(),
      () => connectTo({ host: '127.0.0.1', port: localPort }, login, { tooLate: late.signal }),
    )
    socket.on('close', onLost)
    return {
      query: (statement, parameters) => query(client, statement, parameters),
      destroy: () => socket.destroy(),
    }
  },
  failureOf(error) {
    const code = codeOf(error)
    if (code === READ_ONLY) return 'read-only'
    return SQLSTATE.test(code) && !CONNECTION_LOST.test(code) ? 'other' : 'connection'
  },
  refusedLogin(pod, error, cause) {
    const said = messageOf(error)
    const what = LOGIN_REFUSED.includes(codeOf(error))
      ? 'credentials'
      : said.includes('does not support SSL')
        ? 'TLS'
        : error instanceof Error && isCertificateProblem(error)
          ? 'certificate'
          : undefined
    return what && loginRefused({ system: 'postgresql', pod }, what, said, cause)
  },
}
