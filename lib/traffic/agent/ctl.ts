import { createInterface } from 'node:readline'
import { exit } from '../../base/std/exit.ts'
import { AGENT_PORT, type CtlAnswer, ctlRequest } from './protocol.ts'

/** After this time without a request, the process that started this one is gone. */
const IDLE_MS = 60_000

/**
 * Passes requests on to the agent in the same pod. Each line of the input is one request, and gets
 * one line as its answer, in the same order. Ends when its input ends, or when no more requests
 * come.
 */
export async function ctl(input: NodeJS.ReadableStream): Promise<void> {
  const idle = setTimeout(() => exit(0), IDLE_MS)
  for await (const line of createInterface({ input })) {
    idle.refresh()
    process.stdout.write(`${JSON.stringify(await pass(line))}\n`)
  }
  exit(0)
}

async function pass(line: string): Promise<CtlAnswer> {
  try {
    const { method, path, body } = ctlRequest.parse(JSON.parse(line))
    const response = await fetch(`http://127.0.0.1:${AGENT_PORT}${path}`, {
      method,
      ...(body === undefined ? {} : { body }),
    })
    return { status: response.status, text: await response.text() }
  } catch (error) {
    const cause = error instanceof Error && error.cause !== undefined ? error.cause : error
    return { status: 0, text: String(cause) }
  }
}
