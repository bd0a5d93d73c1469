import type { ScenarioOutcome } from '../base/model/scenario.ts'
import { firstFew } from '../base/std/list-of.ts'
import type { AnswerItem } from './answer.ts'

/** A part of the answer to one question. */
export interface Line extends AnswerItem {
  /** Only a verdict or a goal has a judged mark. `skipped` marks what was not measured. */
  readonly mark?: ScenarioOutcome
}

export const MOST_NAMED = 3

export function notMeasured(text = 'This was not measured.'): Line {
  return { mark: 'skipped', text }
}

/** Names the trials or scenarios that a figure leaves out; empty if there are none. */
export function gapLines(lacking: readonly { readonly name: string }[]): Line[] {
  const names = [...new Set(lacking.map(({ name }) => name))]
  return names.length === 0 ? [] : [notMeasured(`Not measured in: ${firstFew(names, MOST_NAMED)}.`)]
}
