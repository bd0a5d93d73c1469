import { setTimeout as delay } from 'node:timers/promises'
import type { ConnectOptions, Driver } from '../../../base/model/driver.ts'

/**
 * Writes to each of the servers for as long as `work` takes, also to those that refuse at first.
 *
 * @returns the ids of the set `s` that were acknowledged
 */
export async function writeThrough<Options>(
  driver: Driver<Options>,
  servers: readonly ConnectOptions<Options>[],
  work: () => Promise<unknown>,
): Promise<string[]> {
  const acknowledged: string[] = []
  const ended = new AbortController()
  const write = async (to: ConnectOptions<Options>): Promise<void> => {
    const connection = await driver.open(to)
    try {
      while (!ended.signal.aborted) {
        const id = crypto.randomUUID()
        await connection.add('s', id)
        acknowledged.push(id)
        await delay(10)
      }
    } finally {
      await connection.close()
    }
  }
  const writers = servers.map(async (to) => {
    while (!ended.signal.aborted) await write(to).catch(() => delay(100))
  })
  try {
    await work()
  } finally {
    ended.abort()
    await Promise.all(writers)
  }
  return acknowledged
}
