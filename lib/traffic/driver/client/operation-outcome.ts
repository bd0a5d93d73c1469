/** No answer came within the operation's deadline. */
export class NoAnswerInTime extends Error {
  override readonly name = 'NoAnswerInTime'
  override readonly message = 'no answer in time'
}

/** The server's or the system's code for an error, or its message if it has no code. */
export function codeOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return 'code' in error && typeof error.code === 'string' ? error.code : error.message
}
