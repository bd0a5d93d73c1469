import { readFileSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { expect, it } from 'vitest'
import { parseConnections } from './connections.ts'

it('reads this kernel’s own tables', async () => {
  for (const host of ['127.0.0.1', '::1']) {
    const accepted: Socket[] = []
    const server = createServer((socket) => void accepted.push(socket))
    await new Promise<void>((resolve) => void server.listen(0, host, resolve))
    const address = server.address()
    const port = typeof address === 'object' ? (address?.port ?? 0) : 0
    const client = connect(port, host)
    await new Promise((resolve) => client.once('connect', resolve))
    const text = readFileSync(host === '::1' ? '/proc/net/tcp6' : '/proc/net/tcp', 'utf8')
    expect(parseConnections(text)).toContainEqual({
      localPort: client.localPort,
      address: host,
      port,
      isOpen: true,
    })
    client.destroy()
    for (const socket of accepted) socket.destroy()
    server.close()
  }
})

it('reads what a JVM says to IPv4, and what nobody has answered yet', () => {
  const text = `
  sl  local_address                         remote_address                        st tx_queue
   0: 00000000000000000000000000000000:1B58 00000000000000000000000000000000:0000 0A 00000000
   1: 0000000000000000FFFF00000500010A:D1F2 0000000000000000FFFF00000700010A:1B58 02 00000000
`
  expect(parseConnections(text)).toEqual([
    { localPort: 0xd1f2, address: '10.1.0.7', port: 7000, isOpen: false },
  ])
})
