import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { Readable, Writable } from 'node:stream'
import { z } from 'zod'

const FLAGS = [
  '--headless',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--remote-debugging-pipe',
]
const messageSchema = z.object({
  id: z.number().optional(),
  method: z.string().optional(),
  result: z.record(z.string(), z.unknown()).default({}),
})

export interface Tab extends AsyncDisposable {
  /** Calls a method of the DevTools protocol. */
  send(method: string, params?: object): Promise<Record<string, unknown>>
  load(url: string): Promise<void>
  evaluate(expression: string): Promise<unknown>
}

/** Starts Chromium with one tab, and speaks to it through a pipe. */
export async function openTab(program: string, profile: string): Promise<Tab> {
  const asRoot = process.getuid?.() === 0 ? ['--no-sandbox'] : []
  const child = spawn(program, [...FLAGS, ...asRoot, `--user-data-dir=${profile}`], {
    stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe'],
  })
  await once(child, 'spawn')
  const [input, output] = child.stdio.slice(3)
  if (!(input instanceof Writable && output instanceof Readable)) throw new Error('No pipes.')
  const waiting = new Map<unknown, (result: Record<string, unknown>) => void>()
  let rest = ''
  output.setEncoding('utf8').on('data', (chunk: string) => {
    const texts = (rest + chunk).split('\0')
    rest = texts.pop() ?? ''
    for (const text of texts) {
      const { id, method, result } = messageSchema.parse(JSON.parse(text))
      waiting.get(id ?? method)?.(result)
    }
  })
  const answer = (key: unknown): Promise<Record<string, unknown>> =>
    new Promise((resolve) => {
      waiting.set(key, resolve)
    })
  let lastId = 0
  const call = (method: string, params = {}, sessionId?: unknown): ReturnType<typeof answer> => {
    lastId += 1
    input.write(`${JSON.stringify({ id: lastId, method, params, sessionId })}\0`)
    return answer(lastId)
  }
  const { targetId } = await call('Target.createTarget', { url: 'about:blank' })
  const { sessionId } = await call('Target.attachToTarget', { targetId, flatten: true })
  await call('Page.enable', {}, sessionId)
  return {
    send: (method, params) => call(method, params, sessionId),
    load: async (url) => {
      await Promise.all([answer('Page.loadEventFired'), call('Page.navigate', { url }, sessionId)])
    },
    evaluate: async (expression) => {
      const { result } = await call(
        'Runtime.evaluate',
        { expression, returnByValue: true },
        sessionId,
      )
      return z.object({ value: z.unknown().optional() }).parse(result).value
    },
    [Symbol.asyncDispose]: async () => {
      void call('Browser.close')
      await once(child, 'exit')
    },
  }
}
