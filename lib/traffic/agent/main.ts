import { setFlagsFromString } from 'node:v8'
import { operationAccess } from '../driver/client/access.ts'
import { OperationClient } from '../driver/client/operation-client.ts'
import type { Driver } from '../../base/model/driver.ts'
import { exit } from '../../base/std/exit.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { Agent } from './agent.ts'
import { ctl } from './ctl.ts'
import { AGENT_PORT } from './protocol.ts'
import { serve } from './serve.ts'
import type { Load } from '../../base/model/load.ts'

/** Running operations get this time after the agent is told to end. Later ones count as `info`. */
const LAST_MS = 1000
/**
 * An agent that is ended during its load still answers for so long. The harness asks every second,
 * and must learn of the last acknowledged writes: a node's shutdown deletes the agent's files.
 */
const HAND_OVER_MS = 3000

/**
 * The agent's program. `serve DIR [PORT]` runs the agent, `ctl` passes requests on to the one in
 * the same pod, and `tear-down DATA_NAME ACCESS` removes a run's test data.
 */
export async function main(
  driver: Driver,
  [command, ...args]: readonly string[],
  load?: Load,
): Promise<void> {
  if (command === 'ctl') return ctl(process.stdin)
  if (command === 'tear-down') return tearDown(driver, args)
  if (command !== 'serve') {
    throw new Error('Usage: agent.mjs serve DIR [PORT] | ctl | tear-down DATA_NAME ACCESS')
  }
  const [dir = '/agent/state', port] = args
  // For a heap this small, starting more threads costs more than they save.
  setFlagsFromString('--no-parallel-scavenge')
  if (load) hostLoad()
  const agent = await Agent.open(driver, dir, load)
  await serve(agent, port === undefined ? AGENT_PORT : Number(port))
  // The first process of a container has no default handling of signals.
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => {
      if (agent.status().phase === 'running') {
        setTimeout(() => exit(0), HAND_OVER_MS)
        void agent.pause()
        return
      }
      setTimeout(() => exit(0), LAST_MS).unref()
      void agent.close().then(() => exit(0))
    })
  }
}

/** Prepares the process for two slips in a team's code: the wrong `fetch`, and a missing `await`. */
function hostLoad(): void {
  globalThis.fetch = () => {
    throw new TypeError('The global fetch could call anything. Use that of the first argument.')
  }
  process.on('unhandledRejection', (error) => console.error(error))
}

/** It exits, because a driver may leave timers or sockets behind. */
async function tearDown(driver: Driver, [dataName, json = '{}']: readonly string[]): Promise<void> {
  try {
    const access = operationAccess.parse({ ...JSON.parse(json), dataName })
    await new OperationClient(driver, access).change('tearDown')
    exit(0)
  } catch (error) {
    console.error(messageOf(error))
    exit(1)
  }
}
