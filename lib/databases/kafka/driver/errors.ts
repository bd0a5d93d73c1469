import { ProtocolError, ResponseError } from '@platformatic/kafka'

/** An error with the name of Kafka's error code, or with one of ours. */
export class KafkaError extends Error {
  override readonly name = 'KafkaError'
  readonly code: string

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

/** The code of a write for which there was no leader or no connection. */
export const NOT_SENT = 'NOT_SENT'

/** The library wraps the broker's or the socket's error in several of its own. */
export function rootOf(error: unknown): unknown {
  if (error instanceof KafkaError) return error
  if (error instanceof ProtocolError) {
    return new KafkaError(error['apiId'], error['serverErrorMessage'] || error.message)
  }
  const inner: unknown = error instanceof AggregateError ? error.errors[0] : Object(error).cause
  return inner === undefined ? error : rootOf(inner)
}

export function hasCode(error: unknown, ...codes: readonly string[]): boolean {
  const root = rootOf(error)
  return root instanceof KafkaError && codes.includes(root.code)
}

export function rethrowRoot(error: unknown): never {
  throw rootOf(error)
}

/** A handler that lets an error with one of these codes pass. */
export function unless(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => (hasCode(error, ...codes) ? undefined : rethrowRoot(error))
}

/** The whole response, also if some of its parts are errors. The library throws for any of them. */
export function withErrors<Response>(request: Promise<Response>): Promise<Response> {
  return request.catch((error: unknown) => {
    if (!(error instanceof ResponseError)) rethrowRoot(error)
    const response: Response = error['response']
    return response
  })
}
