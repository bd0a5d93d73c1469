import { CheckFailedError, InconclusiveError, ZonefallError } from '../../base/model/errors.ts'
import { INTERRUPT_CODES } from '../../base/model/summary.ts'
import { exit } from '../../base/std/exit.ts'
import { listOf } from '../../base/std/list-of.ts'
import { messageOf } from '../../base/std/message-of.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { reportError } from '../report-error.ts'
import type { MigrateFlags } from './bench.ts'

/** How far a migration has come. */
export interface Standing {
  token: string
  /** The instances that serve no client. */
  drained: readonly string[]
}

/** Runs a migration. Once a node is drained, each error and each signal says how to go on and back. */
export async function withWaysOn(
  flags: MigrateFlags,
  work: (standing: Standing) => Promise<void>,
): Promise<void> {
  const standing: Standing = { token: '', drained: [] }
  const signals = ['SIGINT', 'SIGTERM'] as const
  const onSignal = (signal: (typeof signals)[number]): void => {
    if (standing.drained.length > 0) console.error(waysOn(standing, flags))
    exit(INTERRUPT_CODES[signal])
  }
  for (const signal of signals) process.on(signal, onSignal)
  try {
    await work(standing)
  } catch (error) {
    const isDrained = standing.drained.length > 0
    // A timeout, or an error of AWS, is no defect of zonefall.
    const code = reportError(
      error instanceof ZonefallError || !isDrained
        ? error
        : new InconclusiveError(messageOf(error)),
    )
    process.exitCode = error instanceof CheckFailedError ? 1 : code
    if (isDrained) console.error(waysOn(standing, flags))
  } finally {
    for (const signal of signals) process.off(signal, onSignal)
  }
}

export function cleanupCommand(token: string, { target, context }: MigrateFlags): string {
  const where = Object.entries({ target, context }).flatMap(([name, value]) =>
    value ? `--${name} ${shellWord(value)} ` : [],
  )
  return `npx zonefall cleanup ${where.join('')}--migration ${token}`
}

function waysOn({ token, drained }: Standing, flags: MigrateFlags): string {
  return `
These nodes are drained, and serve no client: ${listOf(drained)}. Their volumes are as the drain left them.
To go on, correct the cause and run the same command again.
To go back, first delete the pods and the copies, with all that was written to them:
  ${cleanupCommand(token, flags)} --discard-writes
Then enable and restart Cassandra on each instance.`
}
