import type { Connection } from '../../../base/model/driver.ts'
import type { OperationAnswer, PlannedOperation } from '../../../base/model/operation.ts'
import { before } from './connecting.ts'
import { codeOf, NoAnswerInTime } from './operation-outcome.ts'

/** Sends an operation once, and tells how it ended; never rejects. `info` means that nobody knows. */
export async function attempt(
  isRefusal: (error: unknown) => boolean | undefined,
  connection: Connection,
  operation: PlannedOperation,
  limitMs: number,
): Promise<OperationAnswer> {
  let isPossible = false
  let isLate = false
  const mayHappen = (): void => {
    if (isLate) throw new NoAnswerInTime()
    isPossible = true
  }
  const server = coordinatorOf(connection)
  try {
    const answer = await before(
      limitMs,
      () => (isLate = true),
      () => connection.run?.(operation, mayHappen) ?? useSets(connection, operation, mayHappen),
    )
    return Object.assign(server, answer)
  } catch (error) {
    const isRefused = !isPossible || (!isLate && says(() => isRefusal(error)))
    return { outcome: isRefused ? 'fail' : 'info', error: codeOf(error), ...server }
  }
}

/** A driver's test of an error may itself throw on an error that it didn't expect. */
export function says(test: () => boolean | undefined): boolean {
  try {
    return test() === true
  } catch {
    return false
  }
}

async function useSets(
  connection: Connection,
  { kind, key, value = '' }: PlannedOperation,
  mayHappen: () => void,
): Promise<OperationAnswer> {
  if (kind !== 'insert' && kind !== 'read-set') throw new Error(`the driver has no ${kind}`)
  mayHappen()
  if (kind === 'insert') {
    return { outcome: 'ok', ...coordinatorOf((await connection.add(key, value)) ?? {}) }
  }
  const ids = await connection.list(key)
  if (ids.some((id) => typeof id !== 'string')) throw new TypeError('list must return strings')
  return { outcome: 'ok', found: ids.map((id) => ({ value: id })) }
}

function coordinatorOf({ server }: Pick<Connection, 'server'>): { coordinator?: string } {
  return typeof server === 'string' ? { coordinator: server } : {}
}
