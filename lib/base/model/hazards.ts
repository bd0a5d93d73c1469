import type { Severity } from './risk.ts'

/**
 * A kind of lasting damage that a fault can do. It is a rule of `survey`, a risk in the answer, and
 * a loss that the consent must accept, all under one id.
 */
export interface Hazard {
  readonly id: string
  /** That of its risk in a run. A survey may give a lower one. */
  readonly severity: Severity
  readonly summary: string
  /** Set if only the servers show it. */
  readonly isRunOnly?: true
  readonly isDoubt?: true
  /** The id of the worst that it can turn out to be. A consent to that covers it. */
  readonly atWorst?: string
}

export const NO_VOLUME: Hazard = {
  id: 'no-volume',
  severity: 'high',
  summary:
    'A server keeps data outside of a persistent volume, so it can come back empty. Low in a survey for a `hostPath`.',
}

export const UNKNOWN_DIRECTORY: Hazard = {
  id: 'unknown-directory',
  severity: 'medium',
  isDoubt: true,
  atWorst: NO_VOLUME.id,
  summary: 'A server has a persistent volume, but may keep its data elsewhere. Low in a survey.',
}

export const NO_PERSISTENCE: Hazard = {
  id: 'no-persistence',
  severity: 'high',
  summary: 'A server keeps its data only in memory. At most medium in a survey.',
}

export const OLD_SNAPSHOT: Hazard = {
  id: 'old-snapshot',
  severity: 'high',
  summary:
    'A server has only snapshots, so a primary that is back before a failover removes all later writes from its replicas. Low in a survey.',
}

export const UNKNOWN_PERSISTENCE: Hazard = {
  id: 'unknown-persistence',
  severity: 'high',
  atWorst: NO_PERSISTENCE.id,
  summary: "The settings that decide what a server keeps can't be read. Low in a survey.",
}

export const NO_CRASH_SAFETY: Hazard = {
  id: 'no-crash-safety',
  severity: 'high',
  summary: 'A setting lets a power cut corrupt the files of a server. Medium in a survey.',
}

export const LEAVES_CLUSTER: Hazard = {
  id: 'leaves-cluster',
  severity: 'high',
  summary:
    'A `preStop` hook or a trap takes a server out of its cluster, so a pod that is deleted or evicted may never rejoin. Medium in a survey.',
}

export const NO_ANSWER: Hazard = {
  id: 'no-answer',
  severity: 'high',
  isRunOnly: true,
  summary: 'A server did not say how it keeps its data.',
}

/** The hazards of several databases. Each database lists its own in its `Storage`. */
export const SHARED_HAZARDS: readonly Hazard[] = [
  NO_VOLUME,
  UNKNOWN_DIRECTORY,
  NO_PERSISTENCE,
  OLD_SNAPSHOT,
  UNKNOWN_PERSISTENCE,
  NO_CRASH_SAFETY,
  LEAVES_CLUSTER,
  NO_ANSWER,
  {
    id: 'unknown-tables',
    severity: 'medium',
    isRunOnly: true,
    summary: "The user can't see all tables, so some may not outlive a crash.",
  },
]
