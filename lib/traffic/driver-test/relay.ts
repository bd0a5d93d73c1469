import { once } from 'node:events'
import { connect, createServer, type Socket } from 'node:net'
import type { Address } from '../../base/model/driver.ts'

/** Passes connections from loopback on to a server, and can lose a reply. */
export class Relay implements Disposable {
  /** If set, the next reply ends its connection instead. That resets it. */
  losesReply = false
  readonly clients = new Set<Socket>()
  readonly #listener = createServer({ noDelay: true })

  /** @returns the address to use in place of the server's */
  async listen({ host, port }: Address): Promise<Address> {
    this.#listener.on('connection', (client) =>
      this.#join(client, connect({ host, port, noDelay: true })),
    )
    await once(this.#listener.listen(0, '127.0.0.1'), 'listening')
    const own = this.#listener.address()
    return { host: '127.0.0.1', port: typeof own === 'object' ? (own?.port ?? 0) : 0 }
  }

  [Symbol.dispose](): void {
    this.#listener.close()
    for (const client of this.clients) client.destroy()
  }

  #join(client: Socket, server: Socket): void {
    const end = (): void => {
      this.clients.delete(client)
      client.destroy()
      server.destroy()
    }
    this.clients.add(client)
    for (const socket of [client, server]) socket.on('error', end).on('close', end)
    client.pipe(server)
    server.on('data', (bytes) => {
      if (this.losesReply) end()
      else client.write(bytes)
      this.losesReply = false
    })
  }
}
