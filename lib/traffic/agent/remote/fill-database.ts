import { InconclusiveError } from '../../../base/model/errors.ts'
import { type FilledRows, ROWS_IN_A_BLOCK } from '../../../base/model/fill.ts'
import { pollOrLast } from '../../../base/std/poll.ts'
import { seededRandom } from '../../../base/std/random.ts'
import type { FillAnswer, FillRequest } from '../fill.ts'
import type { RemoteAgent } from './remote-agent.ts'
import { AgentUnreachable } from './transport.ts'

/** All that is needed to make the filled rows again. */
export interface Fill {
  readonly seed: string
  readonly blocks: number
}

type Filling = Pick<RemoteAgent, 'fill'>

const BLOCKS_IN_A_REQUEST = 8

export function sealOf({ seed, blocks }: Fill): string {
  return `${blocks}/${seed}`
}

/**
 * Fills the database from all agents at once, unless it has a complete fill of this size.
 *
 * @param onProgress gets the number of blocks that are stored
 * @returns the fill that it has now
 * @throws InconclusiveError with the database's last error
 */
export async function fillDatabase(
  agents: readonly Filling[],
  wanted: Fill,
  onProgress: (blocks: number) => void,
): Promise<Fill> {
  const [first] = agents
  if (!first) throw new InconclusiveError('No zone has a node for a client.')
  const { seed, blocks } = wanted
  const { seals = [] } = await orThrow(ask(first, { step: 'look' }))
  const kept = seals.find((seal) => seal.startsWith(`${blocks}/`))
  if (kept !== undefined) return { blocks, seed: kept.slice(kept.indexOf('/') + 1) }
  await orThrow(ask(first, { step: 'reset' }))
  let [next, stored, hasFailed] = [0, 0, false]
  const write = async (agent: Filling): Promise<void> => {
    while (next < blocks) {
      if (hasFailed) return
      const own = blocksFrom(next, Math.min(BLOCKS_IN_A_REQUEST, blocks - next))
      next += own.length
      await orThrow(ask(agent, { step: 'write', seed, blocks: own, isRepeated: false }))
      onProgress((stored += own.length))
    }
  }
  await Promise.all(agents.map((agent) => write(agent))).finally(() => (hasFailed = true))
  await orThrow(ask(first, { step: 'seal', seal: sealOf(wanted) }))
  return wanted
}

/**
 * Reads the filled rows in a random order, until all are read or the time is over.
 *
 * @param order a seed, so that each search takes another sample
 */
export async function checkFill(
  agents: readonly Filling[],
  { seed, blocks }: Fill,
  { order, withinMs }: { readonly order: string; readonly withinMs: number },
): Promise<FilledRows> {
  const left = seededRandom(order).shuffle(blocksFrom(0, blocks))
  const endMs = performance.now() + withinMs
  let [checked, lost] = [0, 0]
  let problem = agents.length === 0 ? 'No zone has a node for a client.' : undefined
  const check = async (agent: Filling): Promise<void> => {
    do {
      const own = left.splice(-BLOCKS_IN_A_REQUEST)
      if (own.length === 0) return
      const answer = await ask(agent, { step: 'check', seed, blocks: own })
      if (answer.lost === undefined) return void (problem = answer.problem ?? 'It gave no answer.')
      checked += own.length * ROWS_IN_A_BLOCK
      lost += answer.lost
    } while (performance.now() < endMs)
  }
  await Promise.all(agents.map((agent) => check(agent)))
  return {
    count: blocks * ROWS_IN_A_BLOCK,
    checked,
    lost,
    ...(problem !== undefined && { problem }),
  }
}

/** Repeats a step until it works or time is up. */
function ask(agent: Filling, request: FillRequest): Promise<FillAnswer> {
  let tries = 0
  return pollOrLast(
    { what: 'the database to take a step of the fill', budget: 'fillStep', intervalMs: 2000 },
    () => {
      tries += 1
      const own = request.step === 'write' ? { ...request, isRepeated: tries > 1 } : request
      return agent.fill(own).catch((error: unknown): FillAnswer => {
        if (!(error instanceof AgentUnreachable)) throw error
        return { problem: error.message }
      })
    },
    ({ problem }) => problem === undefined,
  )
}

async function orThrow(asked: Promise<FillAnswer>): Promise<FillAnswer> {
  const answer = await asked
  if (answer.problem === undefined) return answer
  throw new InconclusiveError(
    `The database could not be filled: ${answer.problem.replace(/\.$/, '')}.`,
    {
      hint: 'Check that its volumes have room, and that the account may create a schema.',
    },
  )
}

function blocksFrom(first: number, length: number): number[] {
  return Array.from({ length }, (_, at) => first + at)
}
