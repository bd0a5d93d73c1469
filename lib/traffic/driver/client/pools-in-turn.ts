import type { Pool } from './operation-workers.ts'

/**
 * Gives every second operation to each pool, whether or not it works. In a single pool, the
 * connections that are open would take nearly all operations, and hide that new ones fail.
 */
export function poolsInTurn(first: Pool, second: Pool): Pool {
  let turn = 0
  return {
    connect: () => Promise.all([first.connect(), second.connect()]),
    run(work) {
      turn += 1
      return (turn % 2 === 1 ? first : second).run(work)
    },
    async close() {
      await first.close()
      await second.close()
    },
  }
}
