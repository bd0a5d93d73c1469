import { countOutcomes, type OutcomeCounts, type RunSummary } from '../base/model/summary.ts'
import { redactData } from '../base/std/redact.ts'
import { safeJson } from '../base/std/text.ts'
import { faultSummary, type FaultSummaryRow } from './fault-summary.ts'

/**
 * Version of `report.json`. It rises when a documented field is removed or gets another meaning; new
 * fields don't change it. Readers refuse a version that they don't know.
 */
export const REPORT_VERSION = 2

/** The content of `report.json`. */
export interface ReportJson extends RunSummary {
  readonly schema: 'zonefall-report'
  readonly version: typeof REPORT_VERSION
  readonly counts: OutcomeCounts
  readonly faultSummary: readonly FaultSummaryRow[]
}

/** The run as data for other programs; the fields are those of `RunSummary` (lib/base/model/summary.ts). */
export function toReportJson(summary: RunSummary): string {
  const report: ReportJson = {
    schema: 'zonefall-report',
    version: REPORT_VERSION,
    counts: countOutcomes(summary.results),
    ...summary,
    faultSummary: faultSummary(summary.results),
  }
  return `${safeJson(redactData(report), 2)}\n`
}
