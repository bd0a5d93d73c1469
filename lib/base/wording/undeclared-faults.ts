import { listOf } from '../std/list-of.ts'
import { type FaultName, isAmong } from '../model/built-in-faults.ts'
import { CUSTOM_FAULT } from '../model/custom-fault.ts'

/**
 * Words the faults that a scenario injects without declaring them; undefined if there are none.
 *
 * @param declared names, or custom faults
 * @returns the end of a sentence about the scenario, and the fix
 */
export function undeclaredAmong(
  injected: readonly FaultName[],
  declared: readonly unknown[],
): { readonly text: string; readonly hint: string } | undefined {
  const missing = [...new Set(injected)].filter((fault) => !isAmong(declared, fault))
  if (missing.length === 0) return undefined
  const names = declared.filter((one) => typeof one === 'string' && one !== CUSTOM_FAULT)
  const quoted = (some: readonly unknown[]): string[] => some.map((name) => `'${String(name)}'`)
  return {
    text: `injects ${listOf(missing)}, but doesn't declare ${missing.length === 1 ? 'it' : 'them'}.`,
    hint:
      names.length < declared.length
        ? `Add ${listOf(quoted(missing))} to its faults.`
        : `Write faults: [${quoted([...names, ...missing]).join(', ')}] beside its title.`,
  }
}
