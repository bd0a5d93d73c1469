import { Exec } from '@kubernetes/client-node'
import { InconclusiveError } from '../../../base/model/errors.ts'
import { within } from '../../../base/std/poll.ts'
import { type Cluster, statusOf } from '../client/cluster.ts'
import { LoginError } from '../client/credential-plugin.ts'
import type { Login } from '../client/login.ts'
import { ApiError } from '../client/transient.ts'
import { BUDGETS } from '../../../base/std/budgets.ts'
import { SilenceAlarm } from '../watch/silence.ts'

/** The part of a WebSocket that streams to pods use. client-node's WebSocket has no types. */
export interface PodSocket {
  readonly readyState: number
  readonly protocol?: string
  /** Bytes that were sent but have not reached the network. */
  readonly bufferedAmount: number
  send(data: Uint8Array, callback?: (error?: Error) => void): void
  close(): void
  terminate(): void
  ping(): void
  pause(): void
  resume(): void
  on(event: 'close', listener: (code: number, reason: Uint8Array) => void): unknown
  on(event: 'pong', listener: () => void): unknown
  on(event: 'error', listener: (error: Error) => void): unknown
}

/** The WebSocket library's message when the API server refuses the stream, with its status. */
const REFUSED = /Unexpected server response: (\d+)/

/**
 * Opens a multiplexed stream to a pod (exec, port forwarding) through the API server. If the
 * credentials are refused and there are new ones, it tries once more.
 *
 * @param path the path of the subresource with its query
 * @param onData called for every message with its channel number
 * @throws InconclusiveError when the API server refuses or can't be reached in time
 */
export async function openPodStream(
  cluster: Cluster,
  path: string,
  onData: (channel: number, data: Buffer) => void,
): Promise<PodSocket> {
  const { kubeconfig } = cluster
  const login = await kubeconfig.login()
  try {
    return await connect(login, path, onData).catch(async (error: unknown) => {
      const isUnauthorized = statusOf(reasonOf(error)) === 401
      if (!isUnauthorized || !(await kubeconfig.renew(login))) throw error
      return connect(await kubeconfig.login(), path, onData)
    })
  } catch (error) {
    if (error instanceof LoginError) throw error
    const isPlain = kubeconfig.getCurrentCluster()?.server.startsWith('http:')
    throw new InconclusiveError(`The stream ${subjectOf(path)} could not be opened.`, {
      cause: reasonOf(error),
      hint: isPlain
        ? 'kubectl proxy refuses commands in pods, unless it is started with --disable-filter.'
        : 'Check that the pod runs and that the credentials may create pods/exec and pods/portforward.',
    })
  }
}

async function connect(
  { config }: Login,
  path: string,
  onData: (channel: number, data: Buffer) => void,
): Promise<PodSocket> {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion
  const connecting = new Exec(config).handler.connect(path, null, (channel, data) => {
    onData(channel, data)
    return true
  }) as unknown as Promise<PodSocket>
  try {
    const what = `a stream to ${subjectOf(path)}`
    return await within({ what, budget: 'apiCall' }, () => connecting)
  } catch (error) {
    // A connection that arrives too late must be closed. Otherwise it stays open for ever.
    connecting.then(
      (late) => late.terminate(),
      () => undefined,
    )
    throw error
  }
}

/** Whether `openPodStream` failed on the way to the API server. A 500 comes from the pod's node. */
export function mayOpenLater({ kubeconfig }: Cluster, { cause }: Error): boolean {
  if (!(cause instanceof ApiError)) return false
  if (cause.status === undefined) return kubeconfig.connections.isDrop(cause)
  return cause.isMomentary && cause.status !== 500
}

/**
 * Breaks a stream that no longer answers pings, so that its silence counts as a drop. It leaves a
 * stream alone that has never answered one.
 */
export function breakIfSilent(socket: PodSocket): void {
  if (socket.readyState > 1) return
  let alarm: SilenceAlarm | undefined
  const pinging = setInterval(() => socket.ping(), BUDGETS.streamSilent / 4).unref()
  socket.on('pong', () => {
    alarm ??= new SilenceAlarm(BUDGETS.streamSilent, () => socket.terminate())
    alarm.heard()
  })
  socket.on('close', () => {
    clearInterval(pinging)
    alarm?.[Symbol.dispose]()
  })
  socket.ping()
}

function subjectOf(path: string): string {
  return path.split('?')[0] ?? path
}

/**
 * The real reason of a failure. A WebSocket's error event contains the error. An ApiError tells
 * whether the stream may be opened later: a kubelet answers 500 while it restarts the container.
 */
function reasonOf(error: unknown): unknown {
  if (typeof error !== 'object' || error === null || !('message' in error)) return error
  const [, status] = REFUSED.exec(String(error.message)) ?? []
  if (status !== undefined) return new ApiError(Number(status), '')
  return new ApiError(undefined, String(error.message), 'error' in error ? error.error : error)
}
