import type { MissedReceipt } from '../../../base/model/missed-receipts.ts'
import { hideSecrets } from '../../../base/std/known-secrets.ts'
import { differencesText } from '../../../base/wording/other-row-text.ts'
import { cellText, fieldsOf } from '../../../traffic/driver/load/receipt-fields.ts'
import { parseReceipt, redactReceipt } from '../../../traffic/driver/load/receipt-text.ts'
import type { MissedWrite } from '../../../verdict/checkers/missed-receipts.ts'
import type { ScenarioContext } from '../context.ts'

type Write = Pick<MissedWrite['write'], 'receipt' | 'doneNs' | 'zone' | 'reused'>

/** Gives the reports these writes of a team's load. Their times count from `startedAtMs` on the run's clock. */
export function tellMissedReceipts(
  { control, run }: ScenarioContext,
  missed: readonly MissedWrite[],
  startedAtMs: number,
): void {
  const epochMs = run.startedAtEpochMs + startedAtMs
  control.missedReceipts?.(missed.map((one) => missedReceiptOf(one, epochMs)))
}

/** The fields come from the redacted receipt, so that no column shows what another one hides. */
export function missedReceiptOf(
  { write, isLost, other }: Omit<MissedWrite, 'write'> & { readonly write: Write },
  startedAtEpochMs: number,
): MissedReceipt {
  const { doneNs, zone, reused } = write
  const receipt = redactReceipt(write.receipt ?? '""')
  const fields = fieldsOf(parseReceipt(receipt)).map(([name, value]) => [name, cellText(value)])
  return {
    fields: Object.fromEntries(fields),
    receipt,
    acknowledgedAt: new Date(startedAtEpochMs + doneNs / 1e6).toISOString(),
    zone,
    state: isLost ? (reused ? 'reused' : 'missing') : 'altered',
    ...(other && {
      found: { row: hideSecrets(other.row), differences: hideSecrets(differencesText(other)) },
    }),
  }
}
