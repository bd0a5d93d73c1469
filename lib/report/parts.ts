import type { RunSummary } from '../base/model/summary.ts'

type Part = NonNullable<RunSummary['parts']>[number]

/** The run that a scenario's result comes from, unless it is the report's own. */
export function otherRunOf({ parts = [], runId }: RunSummary, id: string): Part | undefined {
  return parts.find((part) => part.runId !== runId && part.scenarios.includes(id))
}

/** One sentence for each try that doesn't give its scenario's verdict; of all scenarios, or of one. */
export function triesText({ otherTries = [] }: RunSummary, only?: string): string[] {
  return otherTries
    .filter(({ id }) => only === undefined || id === only)
    .map(({ id, runId, outcome, reason }) =>
      `${id} was also tried in run ${runId}: ${outcome}. ${reason}`.trim(),
    )
}
