/** The least that a client on `pg` can do: it sends the agent's statements at a rate, and keeps no record. */
import { Client } from 'pg'
import { exit } from '../../lib/base/std/exit.ts'

const [port = 0, rate = 0, seconds = 0] = process.argv.slice(2).map(Number)
const clients = Array.from(
  { length: 4 },
  () => new Client({ host: '127.0.0.1', port, user: 'postgres' }),
)
await Promise.all(clients.map((client) => client.connect()))
const free = [...clients]
const startMs = performance.now()
let sent = 0

/** As in the agent's load, one in twenty operations reads a set, which has up to 72 ids. */
function send(client: Client, index: number): Promise<unknown> {
  const name = `${process.pid}-${Math.floor(index / 76)}`
  if (index % 20 === 19)
    return client.query('SELECT id AS value FROM zonefall.sets WHERE name = $1', [name])
  return client.query('INSERT INTO zonefall.sets (name, id) VALUES ($1, $2)', [
    name,
    `${process.pid}-a-${index}`,
  ])
}

function sendDue(): void {
  while (sent < ((performance.now() - startMs) * rate) / 1000) {
    const client = free.shift()
    if (!client) return
    void send(client, sent).finally(() => {
      free.push(client)
      sendDue()
    })
    sent += 1
  }
}

setInterval(sendDue, 1)
setTimeout(() => exit(0), seconds * 1000)
