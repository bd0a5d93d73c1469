import { collectGarbage } from './heap.ts'

/**
 * Ends the process now, with `code` or else `process.exitCode`.
 *
 * A bare `process.exit()` can hang for ever. It joins V8's compiler threads, and when the heap is
 * at its limit they wait for the main thread to collect garbage (nodejs/node#54918). A collection
 * just before wakes them, and leaves room for the work that they still have.
 */
export function exit(code?: number): never {
  collectGarbage()
  // oxlint-disable-next-line unicorn/no-process-exit
  process.exit(code ?? process.exitCode)
}
