import { betweenCommands } from '../../base/std/command-state.ts'

const told = new Set<string>()
betweenCommands(() => told.clear())

/**
 * Prints a notice on stderr that stops nothing. The same text is printed only once, because a
 * command may read the same manifests several times.
 */
export function tellOnce(notice: string): void {
  if (told.has(notice)) return
  told.add(notice)
  console.error(`note: ${notice}`)
}
