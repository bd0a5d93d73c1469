import type { Doubt } from './findings.ts'

/** Whether a busy machine can cause each kind of doubt. */
const OF_LOAD: Readonly<Record<Doubt['kind'], boolean>> = {
  harm: false,
  'cut-short': false,
  // The error says that itself.
  'broke-off': false,
  review: false,
  'no-last-review': true,
  'client-lost': true,
  'client-starved': true,
  // It names its cause itself.
  'own-limit': false,
  unrecorded: true,
  'clock-unknown': true,
  'no-pinned-writer': false,
  'not-steady': true,
  'still-behind': true,
  'no-failover-seen': false,
  'writer-unknown': false,
  'stale-reads': false,
  'unread-writes': true,
  'altered-writes': false,
  'loss-unbounded': false,
  'pods-spared': false,
  'early-eviction': false,
  'no-second-failure': false,
  // It names its cause itself.
  'headroom-unknown': false,
}

/** @param kind as a run's folder has it, which may be of another version */
export function canLoadCause(kind: string | undefined): boolean {
  return Object.entries(OF_LOAD).some(([known, isOfLoad]) => known === kind && isOfLoad)
}
