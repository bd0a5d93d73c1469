import type { ScenarioDetails } from '../base/model/scenario-details.ts'
import type { ScenarioResult } from '../base/model/scenario.ts'

export interface DetailSection {
  readonly part: keyof ScenarioDetails
  readonly title: string
  readonly text: string
}

const TITLES = [
  ['diff', 'Difference (- expected, + received)'],
  ['source', 'Source'],
  ['requests', 'Queries and commands'],
  ['output', 'Console'],
] as const

/** What a result has for debugging, in the order of all reports. */
export function detailSections({ details = {} }: Pick<ScenarioResult, 'details'>): DetailSection[] {
  return TITLES.flatMap(([part, title]) => {
    const text = details[part]
    return text === undefined ? [] : { part, title, text }
  })
}

/** The colour of a line that stands out. */
export function colourOf(part: keyof ScenarioDetails, line: string): 'green' | 'red' | undefined {
  if (part === 'source') return line.startsWith('>') ? 'red' : undefined
  if (part !== 'diff') return undefined
  return line.startsWith('-') ? 'green' : line.startsWith('+') ? 'red' : undefined
}
