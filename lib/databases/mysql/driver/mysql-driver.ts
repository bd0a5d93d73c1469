import { connect } from 'node:net'
import { createConnection, type RowDataPacket } from 'mysql2/promise'
import { budgetMs } from '../../../base/std/budgets.ts'
import type { SqlDriver } from '../../sql/pod-connection.ts'
import { connectionLogin, refusedLogin } from './connection-login.ts'
import { failureOfError } from './sql-failure.ts'

/** The harness's own connections with MySQL. */
export const mysqlDriver: SqlDriver = {
  async connect(localPort, login, onLost) {
    const connection = await createConnection({
      ...connectionLogin(login),
      stream: () => connect(localPort, '127.0.0.1'),
      connectTimeout: budgetMs('apiReachable'),
      dateStrings: true,
      supportBigNumbers: true,
    })
    // Without a listener, an error between two statements would end the process.
    connection.on('error', onLost)
    return {
      async query(statement, parameters) {
        const [rows] = await connection.query<RowDataPacket[]>(statement, [...parameters])
        return Array.isArray(rows) ? rows : []
      },
      destroy: () => connection.destroy(),
    }
  },
  failureOf: failureOfError,
  refusedLogin,
}
