import {
  CheckFailedError,
  InconclusiveError,
  UnmetNeedError,
  ZonefallError,
} from '../../base/model/errors.ts'
import type { Evidence, ScenarioResult } from '../../base/model/scenario.ts'
import { WaitTimeoutError } from '../../base/std/poll.ts'
import { judgeProof, type ScenarioFacts } from '../../verdict/scenario/proof.ts'

/** The fields of a scenario's result that come from its error. */
export type VerdictFields = Pick<
  ScenarioResult,
  'outcome' | 'errorClass' | 'reason' | 'skip' | 'hint' | 'stack' | 'foreign' | 'mayBeLoad'
>

/**
 * The outcome for a scenario that ended with an error. Only a `CheckFailedError` refutes the
 * scenario's title, and an `UnmetNeedError` skips it. After any other error the verdict is unknown.
 * Among several errors, the worst counts. An error that zonefall doesn't raise itself is also a
 * defect of the harness.
 */
export function outcomeOfError(error: unknown): VerdictFields {
  if (error instanceof UnmetNeedError) {
    return { outcome: 'skipped', reason: error.message, skip: { kind: error.kind } }
  }
  if (error instanceof AggregateError && error.errors.length > 0) return ofSeveral(error)
  const outcome = error instanceof CheckFailedError ? 'fail' : 'unknown'
  const foreign = !(error instanceof ZonefallError || error instanceof WaitTimeoutError)
  if (!(error instanceof Error)) {
    return { outcome, errorClass: typeof error, reason: String(error), foreign: true }
  }
  return {
    outcome,
    errorClass: error.name === 'Error' ? error.constructor.name : error.name,
    reason: withCauses(error),
    ...(error instanceof ZonefallError && error.hint !== undefined ? { hint: error.hint } : {}),
    ...(error.stack === undefined ? {} : { stack: error.stack }),
    ...(foreign ? { foreign: true } : {}),
    ...(outcome === 'unknown' && mayBeLoad(error) && { mayBeLoad: true }),
  }
}

function mayBeLoad(error: Error): boolean {
  return [error, ...causesOf(error)].some(
    (one) => one instanceof WaitTimeoutError || (one instanceof InconclusiveError && one.mayBeLoad),
  )
}

function causesOf({ cause }: Error, depth = 5): Error[] {
  return depth > 0 && cause instanceof Error ? [cause, ...causesOf(cause, depth - 1)] : []
}

/** The outcome for a scenario that ended without an error; see `judgeProof`. */
export function outcomeOfEvidence(
  evidence: readonly Evidence[],
  facts: Omit<ScenarioFacts, 'evidence'> = { declaredFaults: [], faults: [] },
): VerdictFields {
  const { verdict, ...why } = judgeProof({ ...facts, evidence })
  if (verdict === 'true') return { outcome: 'pass' }
  return {
    outcome: verdict === 'false' ? 'fail' : 'unknown',
    errorClass: verdict === 'false' ? CheckFailedError.name : InconclusiveError.name,
    ...why,
  }
}

function ofSeveral(error: AggregateError): VerdictFields {
  const each = error.errors.map((item) => outcomeOfError(item))
  const decisive =
    each.find((item) => item.outcome === 'fail') ??
    each.find((item) => item.outcome === 'unknown') ??
    each[0]
  return {
    ...(decisive ?? { outcome: 'unknown' }),
    reason: each.map((item) => item.reason ?? '').join(' · '),
    ...(each.some((item) => item.foreign) ? { foreign: true } : {}),
  }
}

function withCauses(error: Error): string {
  const parts = [error.message]
  for (const { message } of causesOf(error)) {
    if (!parts.some((part) => part.includes(message))) parts.push(message)
  }
  // A cause continues the sentence.
  return parts
    .map((part, at) => (at < parts.length - 1 ? part.replace(/\.$/, '') : part))
    .join(': ')
}
