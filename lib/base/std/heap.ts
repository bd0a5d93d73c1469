import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'

/**
 * Node's options for a process that holds all pods of a cluster. By default, V8 lets the heap grow
 * to several times what is in use.
 */
export const SMALL_HEAP = ['--max-semi-space-size=8', '--heap-growing-percent=20'] as const

/** @param returnsMemory whether to shrink the heap too, which takes longer */
export function collectGarbage(returnsMemory = false): void {
  setFlagsFromString('--expose-gc')
  runInNewContext(returnsMemory ? "gc({ type: 'major', flavor: 'last-resort' })" : 'gc()')
}
