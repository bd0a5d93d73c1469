import type { MissedReceipt } from '../../../base/model/missed-receipts.ts'
import { differencesText } from '../../../base/wording/other-row-text.ts'
import { cellText, fieldsOf } from '../../../traffic/driver/load/receipt-fields.ts'
import { parseReceipt } from '../../../traffic/driver/load/receipt-text.ts'
import type { MissedWrite } from '../../../verdict/checkers/missed-receipts.ts'
import type { ScenarioContext } from '../context.ts'

/** Gives the reports these writes of a team's load. Their times count from `startedAtMs` on the run's clock. */
export function tellMissedReceipts(
  { control, run }: ScenarioContext,
  missed: readonly MissedWrite[],
  startedAtMs: number,
): void {
  const receipts = missed.map(({ write, isLost, other }): MissedReceipt => {
    const { receipt = '""', doneNs, zone, reused } = write
    const fields = fieldsOf(parseReceipt(receipt)).map(([name, value]) => [name, cellText(value)])
    return {
      fields: Object.fromEntries(fields),
      receipt,
      acknowledgedAt: new Date(run.startedAtEpochMs + startedAtMs + doneNs / 1e6).toISOString(),
      zone,
      state: isLost ? (reused ? 'reused' : 'missing') : 'altered',
      ...(other && { found: { row: other.row, differences: differencesText(other) } }),
    }
  })
  control.missedReceipts?.(receipts)
}
