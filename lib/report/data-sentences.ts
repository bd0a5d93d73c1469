import { FILL_EVIDENCE, type ScenarioResult, SIZE_EVIDENCE } from '../base/model/scenario.ts'

/** How much data a scenario's database had, and what became of its filled rows. A failure tells that itself. */
export function dataSentences({ evidence }: Pick<ScenarioResult, 'evidence'>): string[] {
  return evidence
    .filter(
      ({ check, verdict }) => verdict === 'true' && [SIZE_EVIDENCE, FILL_EVIDENCE].includes(check),
    )
    .map(({ summary }) => summary)
}
