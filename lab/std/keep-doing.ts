import { setTimeout as sleep } from 'node:timers/promises'
import { messageOf } from './error-facts.ts'

/** Does the work once, and then every second until the process ends. Later errors are only logged. */
export async function keepDoing(work: () => Promise<void>): Promise<void> {
  await work()
  void repeat(work)
}

async function repeat(work: () => Promise<void>): Promise<never> {
  for (;;) {
    await sleep(1000, undefined, { ref: false })
    await work().catch((error: unknown) => console.error(messageOf(error)))
  }
}
