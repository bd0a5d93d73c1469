import { STALENESS_EVIDENCE } from '../../../base/model/scenario.ts'
import {
  checkStaleness,
  oldestReadMs,
  stalenessMeasures,
} from '../../../verdict/checkers/staleness.ts'
import type { CheckedClients } from './checked-clients.ts'

/**
 * Reports the staleness of reads as a measurement, not as a check, because no database promises a limit.
 * Where no read should lag, it is reported only if one did.
 */
export function tellStaleness(clients: CheckedClients): void {
  const { context, records, clockUncertaintyNs, readsMayLag } = clients
  const { verdict, summary, evidence } = checkStaleness(records, { clockUncertaintyNs })
  if (verdict !== 'true' || (!readsMayLag && oldestReadMs(evidence.servers) === 0)) return
  const measures = stalenessMeasures(evidence.servers)
  const check = STALENESS_EVIDENCE
  context.control.evidence({ check, verdict, summary, data: evidence, measures })
}
