import type { OperationOutcome } from '../../model/operation.ts'

/** The outcome of an operation that was not acknowledged, and the code of the reason. */
export interface Failure {
  readonly outcome: Exclude<OperationOutcome, 'ok'>
  /** The server's own name for the error, or the code of the connection's error. */
  readonly error: string
}

/** No answer came within the operation's deadline. */
export class NoAnswerInTime extends Error {
  override readonly name = 'NoAnswerInTime'
}

/**
 * Tells from an error whether the statement had an effect, for a statement that was sent. `info`
 * means that nobody knows.
 *
 * @param isRefusal whether a code says that the server refused the statement or rolled it back
 */
export function failureOf(
  error: unknown,
  isRefusal: (code: string, error: unknown) => boolean,
): Failure {
  const code = codeOf(error)
  return { outcome: isRefusal(code, error) ? 'fail' : 'info', error: code }
}

/** The server's or the system's code for an error, or its message if it has no code. */
export function codeOf(error: unknown): string {
  if (error instanceof NoAnswerInTime) return 'no answer in time'
  if (!(error instanceof Error)) return String(error)
  return 'code' in error && typeof error.code === 'string' ? error.code : error.message
}
