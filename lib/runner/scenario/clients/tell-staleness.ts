import { checkStaleness, stalenessMeasures } from '../../../verdict/checkers/staleness.ts'
import type { CheckedClients } from './checked-clients.ts'

/** Reports the staleness of reads as a measurement, not as a check, because no database promises a limit. */
export function tellStaleness({ context, records, clockUncertaintyNs }: CheckedClients): void {
  const { verdict, summary, evidence } = checkStaleness(records, { clockUncertaintyNs })
  if (verdict !== 'true') return
  const check = 'how old was what replicas showed'
  const measures = stalenessMeasures(evidence.servers)
  context.control.evidence({ check, verdict, summary, data: evidence, measures })
}
