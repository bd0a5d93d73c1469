import { InconclusiveError } from '../../base/model/errors.ts'
import type { PodConnection } from '../sql/pod-connection.ts'
import { type SemisyncStatus, semisyncStatus } from './driver/semisync.ts'

/** The time limit for an answer. A paused server doesn't answer, and the watch then ends. */
const ANSWER_WITHIN_MS = 2000

/** A primary's protection, and the time when it was asked, by `performance.now()`. */
export interface ProtectionReading extends SemisyncStatus {
  readonly askedAtMs: number
}

/**
 * Asks a primary how its commits wait now.
 *
 * @throws InconclusiveError if the server has no such plugin, or doesn't answer
 */
export async function readProtection(primary: PodConnection): Promise<ProtectionReading> {
  const askedAtMs = performance.now()
  const status = await semisyncStatus(primary, ANSWER_WITHIN_MS)
  if (status) return { ...status, askedAtMs }
  throw new InconclusiveError(`${primary.pod} has no semisynchronous replication.`, {
    hint: 'Is the plugin loaded? Its variables are "loose", so that a server starts without it.',
  })
}
