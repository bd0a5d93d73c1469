import { createServer, type Socket } from 'node:net'
import { TcpListener } from '../../../base/std/tcp-listener.ts'
import type { Cluster } from '../client/cluster.ts'
import { breakIfSilent, mayOpenLater, openPodStream, type PodSocket } from './pod-stream.ts'
import { messageOf } from '../../../base/std/message-of.ts'
import { despiteDrops } from '../../../base/std/drops.ts'

/** The amount of unsent data at which the sender is paused. */
const HIGH_WATER_BYTES = 1024 * 1024

/** Channels of `v4.channel.k8s.io` for one port. Each begins with the port number in two bytes. */
const DATA = 0
const ERROR = 1

/** The close code of a WebSocket whose connection broke. */
const NO_CLOSE_FRAME = 1006

export interface PodPort {
  readonly namespace: string
  readonly pod: string
  readonly port: number
  /** Set if the caller repeats its requests after a drop. A silent connection then counts as one. */
  readonly breaksIfSilent?: true
}

/**
 * Forwards a port of 127.0.0.1 to a pod's port through the API server. The harness can't reach a
 * pod's address, neither on EKS nor in the lab. Each connection has its own WebSocket.
 *
 * client-node's `PortForward` is not used. It never closes the local socket when the pod's side
 * ends, so a driver would wait for ever for a dead node. It also never pauses a fast sender.
 */
export class PodPortForward implements AsyncDisposable {
  readonly target: PodPort
  /** The reason of the last connection that ended with an error. */
  lastError: string | undefined
  /** When a connection to the API server last broke, on the clock of `performance.now()`. */
  droppedAtMs = -Infinity
  readonly #cluster: Cluster
  readonly #listener: TcpListener

  static async open(cluster: Cluster, target: PodPort): Promise<PodPortForward> {
    const server = createServer({ pauseOnConnect: true, noDelay: true })
    const forward = new PodPortForward(cluster, target, await TcpListener.open(server))
    server.on('connection', (socket) => {
      forward.#join(socket).catch((error: unknown) => {
        forward.lastError = messageOf(error)
        socket.destroy()
      })
    })
    return forward
  }

  private constructor(cluster: Cluster, target: PodPort, listener: TcpListener) {
    this.#cluster = cluster
    this.target = target
    this.#listener = listener
  }

  get localPort(): number {
    return this.#listener.port
  }

  /** Closes the listener and all its connections. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#listener[Symbol.asyncDispose]()
  }

  async #join(socket: Socket): Promise<void> {
    const { namespace, pod, port } = this.target
    socket.on('error', (error) => (this.lastError = error.message))
    let remote: PodSocket | undefined
    const toSkip = [2, 2]
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/portforward?ports=${port}`
    const take = (channel: number, data: Buffer): void => {
      const skip = Math.min(toSkip[channel] ?? 0, data.length)
      toSkip[channel] = (toSkip[channel] ?? 0) - skip
      const rest = data.subarray(skip)
      if (rest.length === 0) return
      if (channel === DATA) {
        if (!socket.destroyed && !socket.write(rest)) {
          remote?.pause()
        }
      } else if (channel === ERROR) {
        this.lastError = rest.toString('utf8')
        socket.destroy()
      }
    }
    // Nothing of the client's is sent until the stream is open.
    remote = await despiteDrops(
      () => openPodStream(this.#cluster, path, take),
      (error) => {
        this.lastError = messageOf(error)
        if (!mayOpenLater(this.#cluster, error)) return false
        this.droppedAtMs = performance.now()
        return !socket.destroyed
      },
    )
    if (this.target.breaksIfSilent) breakIfSilent(remote)
    this.#pump(socket, remote)
  }

  #pump(socket: Socket, remote: PodSocket): void {
    socket.on('drain', () => remote.resume())
    socket.on('data', (chunk: Buffer) => {
      const framed = Buffer.allocUnsafe(chunk.length + 1)
      framed[0] = DATA
      chunk.copy(framed, 1)
      remote.send(framed, (error) => {
        // After an error, the stream closes, and its code tells whether that was a drop.
        if (!error && socket.isPaused() && remote.bufferedAmount < HIGH_WATER_BYTES) socket.resume()
      })
      if (remote.bufferedAmount >= HIGH_WATER_BYTES) socket.pause()
    })
    // The protocol has no half-closed state. When one side ends, the other must end too.
    socket.on('close', () => remote.terminate())
    socket.on('end', () => remote.terminate())
    remote.on('close', (code) => {
      const isClosedHere = socket.destroyed || socket.readableEnded
      if (code === NO_CLOSE_FRAME && !isClosedHere) this.droppedAtMs = performance.now()
      socket.end().resume()
    })
    remote.on('error', () => {
      this.droppedAtMs = performance.now()
      socket.destroy()
    })
    if (remote.readyState > 1 || socket.destroyed) {
      remote.terminate()
      socket.destroy()
      return
    }
    socket.resume()
  }
}
