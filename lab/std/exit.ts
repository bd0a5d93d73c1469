import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/** Ends the process now. `lib/base/std/exit.ts` says why it collects garbage first. */
export function exit(code: number): never {
  setFlagsFromString('--expose-gc')
  runInNewContext('gc()')
  // oxlint-disable-next-line unicorn/no-process-exit
  process.exit(code)
}
