import { isCertain } from '../model/fact.ts'
import type { PodConfig } from './pod-config.ts'
import { assignmentsIn } from './variables.ts'

/** `if [ "$NAME" = "text" ]; then`, alone on its line. The groups: indentation, name and text. */
const COMPARISON =
  /^([ \t]*)(?:el)?if \[\[? "?\$\{?(\w+)\}?"? ==? ["']?([\w-]+)["']? \]\]?; *then[ \t]*$/

/**
 * The scripts of a pod, without the branches that its variables switch off. Charts ship their steps
 * for a recovery in such a branch. It is only recognized if its lines are indented.
 */
export function scriptsThatCanRun({ scripts, variables }: PodConfig): string[] {
  const assigned = new Set(scripts.flatMap(assignmentsIn).map(({ name }) => name))
  const neverHas = (name: string, text: string): boolean => {
    const values = variables.filter((one) => one.name === name)
    const differ = values.every(
      (one) => isCertain(one) && one.value !== text && !one.value.includes('$'),
    )
    return values.length > 0 && differ && !assigned.has(name)
  }
  return scripts.map((script) => {
    let deadBeyond = Infinity
    return script
      .split('\n')
      .filter((line) => {
        if (line.trim() === '' || line.search(/\S/) > deadBeyond) return deadBeyond === Infinity
        const [, indentation = '', name, text = ''] = COMPARISON.exec(line) ?? []
        deadBeyond = name !== undefined && neverHas(name, text) ? indentation.length : Infinity
        return true
      })
      .join('\n')
  })
}
