import { type RecoveryTime, type Wait, waitedMs } from '../base/model/recovery-time.ts'
import { firstFew, listOf } from '../base/std/list-of.ts'
import { formatDuration } from '../base/std/text.ts'

/** A shorter wait explains nothing. */
const SHORTEST_WAIT_MS = 5000

const PARTIES: Readonly<Record<Wait['for'], string>> = {
  aws: 'AWS',
  kubernetes: 'Kubernetes',
  neighbours: 'the volumes of other workloads',
}

/** Says whose time a recovery was, the longest wait first; empty if nobody else took long. */
export function recoverySentences(recovery: RecoveryTime | undefined): string[] {
  const { databaseMs, waits = [] } = recovery ?? {}
  const parts = [...Map.groupBy(waits, (wait) => wait.for)]
    .map(([party, theirs]) => ({
      party,
      ms: waitedMs(theirs),
      claims: theirs.flatMap(({ claims = [] }) => claims),
    }))
    .filter(({ ms }) => ms >= SHORTEST_WAIT_MS)
    .toSorted((a, b) => b.ms - a.ms)
    .map(({ party, ms, claims }) => {
      const named = claims.length > 0 ? ` (${firstFew(claims, 3)})` : ''
      return `${formatDuration(ms)} for ${PARTIES[party]}${named}`
    })
  if (parts.length === 0) return []
  const own =
    databaseMs === undefined ? '' : `The database itself took ${formatDuration(databaseMs)}. `
  return [`${own}The run waited ${listOf(parts)}.`]
}
