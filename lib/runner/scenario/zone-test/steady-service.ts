import type { ServiceWindow } from '../../../verdict/checkers/interruption.ts'
import type { ReturnedZone, Service, TrialHistory } from '../../../verdict/trial/trial-history.ts'

/** The application's clients. Their history has the same clock as that of the database's. */
export interface WatchedClients {
  readonly onlyReads: boolean
  history(): TrialHistory
}

/** How the application has been served so far. */
export interface ApplicationLook {
  readonly history: TrialHistory
  readonly isSteady: boolean
  /** The longer outage, of its reads or its writes. */
  readonly badMs: number
}

export function isSteady(
  { writes, reads, unrecorded }: Service,
  { untilNs, steadyNs }: ServiceWindow,
  onlyReads: boolean = false,
): boolean {
  const isRecorded = unrecorded.every(({ dueNs }) => dueNs < untilNs - steadyNs)
  return isRecorded && (onlyReads || writes.outage.recovered) && reads.outage.recovered
}

export function lookAtApplication(
  { history, onlyReads }: { readonly history: TrialHistory; readonly onlyReads: boolean },
  zones: readonly string[],
  window: ServiceWindow,
  returned: ReturnedZone | undefined,
): ApplicationLook {
  const service = history.service(zones, window, returned)
  const badMs = Math.max(service.writes.outage.badMs, service.reads.outage.badMs)
  return { history, isSteady: isSteady(service, window, onlyReads), badMs }
}
