/**
 * The least that a client on `pg` or `mysql2` can do: it sends the agent's statements at a rate, and keeps no record.
 *
 *     pg|mysql2 PORT RATE SECONDS
 */
import { createConnection } from 'mysql2/promise'
import { Client } from 'pg'
import { exit } from '../../lib/base/std/exit.ts'

interface Session {
  query(statement: string, values: string[]): Promise<unknown>
}

const [library, ...numbers] = process.argv.slice(2)
const [port = 0, rate = 0, seconds = 0] = numbers.map(Number)
const [first, second] = library === 'pg' ? ['$1', '$2'] : ['?', '?']
const READ = `SELECT id AS value FROM zonefall.sets WHERE name = ${first}`
const INSERT = `INSERT INTO zonefall.sets (name, id) VALUES (${first}, ${second})`

async function connect(): Promise<Session> {
  const address = { host: '127.0.0.1', port }
  if (library !== 'pg') return createConnection({ ...address, user: 'root', trace: false })
  const client = new Client({ ...address, user: 'postgres' })
  await client.connect()
  return client
}

/** As many as `pgbench` and `sysbench` get. */
const free = await Promise.all(Array.from({ length: library === 'pg' ? 4 : 12 }, connect))
const startMs = performance.now()
let sent = 0

/** As in the agent's load, one in twenty operations reads a set, which has up to 72 ids. */
function send(session: Session, index: number): Promise<unknown> {
  const name = `${process.pid}-${Math.floor(index / 76)}`
  if (index % 20 === 19) return session.query(READ, [name])
  return session.query(INSERT, [name, `${process.pid}-a-${index}`])
}

function sendDue(): void {
  while (sent < ((performance.now() - startMs) * rate) / 1000) {
    const session = free.shift()
    if (!session) return
    void send(session, sent).finally(() => {
      free.push(session)
      sendDue()
    })
    sent += 1
  }
}

setInterval(sendDue, 1)
setTimeout(() => exit(0), seconds * 1000)
