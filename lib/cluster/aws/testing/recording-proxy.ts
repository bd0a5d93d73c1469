import { createServer, type IncomingMessage, request } from 'node:http'
import { basename } from 'node:path/posix'
import { buffer } from 'node:stream/consumers'
import { closeServer, listenOnLoopback } from '../../../base/std/testing/listen.ts'

/** One call to AWS that passed the proxy, as it was made. */
export interface RecordedAwsCall {
  /** `ec2`, `autoscaling`, `scheduler`, `sts`: from the scope of its signature. */
  readonly service: string
  /** `StopInstances` */
  readonly action: string
  /** Without Action and Version. */
  readonly parameters: Readonly<Record<string, string>>
  readonly status: number
  /** XML; JSON for `scheduler`. */
  readonly answer: string
}

/** A proxy in front of an AWS endpoint that records every call. */
export interface RecordingAwsProxy extends AsyncDisposable {
  /** `http://127.0.0.1:…`, to be used as the endpoint. */
  readonly url: string
  readonly calls: readonly RecordedAwsCall[]
}

/**
 * Starts a proxy. Requests pass unchanged, including their headers: otherwise their signatures
 * would be invalid.
 *
 * @param endpoint plain HTTP, as the lab's is
 */
export async function startRecordingAwsProxy(endpoint: string): Promise<RecordingAwsProxy> {
  const calls: RecordedAwsCall[] = []
  const { hostname, port } = new URL(endpoint)
  const server = createServer((incoming, outgoing) => {
    void (async () => {
      const body = await buffer(incoming)
      const onward = request({
        hostname,
        port,
        method: incoming.method,
        path: incoming.url,
        headers: incoming.headers,
      })
      onward.on('error', () => outgoing.destroy())
      onward.on('response', (response) => {
        void (async () => {
          const answer = await buffer(response)
          calls.push(callOf(incoming, body, response.statusCode ?? 0, answer))
          outgoing.writeHead(response.statusCode ?? 502, response.headers)
          outgoing.end(answer)
        })()
      })
      onward.end(body)
    })()
  })
  return {
    url: await listenOnLoopback(server),
    calls,
    [Symbol.asyncDispose]: () => closeServer(server),
  }
}

/** Whether a call changes nothing: it reads, or only asks for the right to change. */
export function isReading({
  action,
  parameters,
}: Pick<RecordedAwsCall, 'action' | 'parameters'>): boolean {
  return /^(Describe|Get|List|Simulate)/.test(action) || parameters['DryRun'] === 'true'
}

/** The actions of EventBridge Scheduler by HTTP method; they all have the same path. */
const OF_SCHEDULES: Readonly<Record<string, string>> = {
  POST: 'CreateSchedule',
  PUT: 'UpdateSchedule',
  GET: 'GetSchedule',
  DELETE: 'DeleteSchedule',
}

function callOf(
  { headers, method = '', url = '' }: IncomingMessage,
  body: Buffer,
  status: number,
  answer: Buffer,
): RecordedAwsCall {
  const [, service = '?'] =
    /Credential=[^/]+\/\d+\/[^/]+\/([^/]+)\//.exec(headers.authorization ?? '') ?? []
  const said = { service, status, answer: answer.toString('utf8') }
  if (service === 'scheduler') {
    return { ...said, action: OF_SCHEDULES[method] ?? '?', parameters: { Name: basename(url) } }
  }
  const { Action: action = '?', ...rest } = Object.fromEntries(
    new URLSearchParams(body.toString('utf8')),
  )
  const parameters = Object.fromEntries(Object.entries(rest).filter(([name]) => name !== 'Version'))
  return { ...said, action, parameters }
}
