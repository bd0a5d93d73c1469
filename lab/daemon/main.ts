import { createServer } from 'node:http'
import { writeSync } from 'node:fs'
import { codeOf, messageOf } from '../std/error-facts.ts'
import { exit } from '../std/exit.ts'
import { LabError } from '../std/lab-error.ts'
import { labPaths } from '../std/paths.ts'
import { type BootEvent, daemonConfig, DESCRIPTORS } from './config.ts'
import { DeathNotices } from './death-notices.ts'
import { Lab } from './lab.ts'

/**
 * The main process of a lab. `launch.ts` starts it in its own namespaces. When it ends, for any
 * reason, the kernel ends everything that it started.
 */
const config = daemonConfig.parse(JSON.parse(process.env['ZONEFALL_LAB_CONFIG'] ?? '{}'))
const paths = labPaths(config.name)
const lab = new Lab(config, paths)
let state: 'booting' | 'up' | 'broken' = 'booting'
let broken: LabError | undefined
/** Rejects when a part dies. A step that waits for that part would fail only at its time limit. */
const death = Promise.withResolvers<never>()
death.promise.catch(() => undefined)
const notices = new DeathNotices()

if (config.tied) {
  process.stdin.on('end', () => exit(0))
  process.stdin.on('error', () => exit(0))
  process.stdin.resume()
}

createServer((request, response) => {
  if (request.url === '/deaths') {
    notices.addReader(response)
    return
  }
  const [status, answer] = answerTo(`${request.method} ${request.url}`)
  response.statusCode = status
  response.setHeader('content-type', 'application/json')
  response.end(JSON.stringify(answer))
}).listen(paths.control)

try {
  await lab.boot(step, (error, part) => {
    console.error(error.message)
    // Once the lab is up, Auto Scaling replaces a machine.
    const isFatal = part !== 'machine' || state !== 'up'
    notices.tell(error, isFatal)
    if (!isFatal) return
    state = 'broken'
    broken ??= error
    death.reject(error)
  })
  if (broken !== undefined) throw broken
  state = 'up'
  tell({ ready: true })
} catch (error) {
  console.error(error)
  tell({ error: messageOf(error), ...detailsOf(error) })
  exit(1)
}

function answerTo(request: string): [status: number, answer: object] {
  if (request === 'GET /status') return [200, { state, ...describe(broken), ...lab.status() }]
  const [, zone, has] = /^PUT \/capacity\/([a-z0-9-]+)\/(on|off)$/.exec(request) ?? []
  if (zone === undefined) return [404, { error: `no such request: ${request}` }]
  try {
    lab.setCapacity(zone, has === 'on')
    return [200, {}]
  } catch (error) {
    return [400, { error: messageOf(error) }]
  }
}

async function step<T>(name: string, text: string, work: () => Promise<T>): Promise<T> {
  const begin = performance.now()
  const elapsedMs = () => Math.round(performance.now() - begin)
  tell({ step: name, state: 'begin', text })
  try {
    const result = await Promise.race([work(), death.promise])
    tell({ step: name, state: 'end', text, elapsedMs: elapsedMs() })
    return result
  } catch (error) {
    tell({ step: name, state: 'fail', text, elapsedMs: elapsedMs() })
    throw error
  }
}

/** Sends an event to the launcher. The launcher reads until `ready`; afterwards nobody does. */
function tell(event: BootEvent): void {
  try {
    writeSync(DESCRIPTORS.progress, `${JSON.stringify(event)}\n`)
  } catch (error) {
    if (codeOf(error) !== 'EPIPE') throw error
  }
}

function describe(error: LabError | undefined): Record<string, unknown> {
  return error === undefined ? {} : { error: error.message, ...detailsOf(error) }
}

function detailsOf(error: unknown): { hint?: string; log?: string } {
  if (!(error instanceof LabError)) return {}
  return {
    ...(error.hint === undefined ? {} : { hint: error.hint }),
    ...(error.log === undefined ? {} : { log: error.log }),
  }
}
