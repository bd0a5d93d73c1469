import { HttpMethod, ResponseContext, wrapHttpLibrary } from '@kubernetes/client-node'
import { InconclusiveError } from '../../../base/model/errors.ts'
import type { Connections } from './connections.ts'
import { LoginError } from './credential-plugin.ts'

/**
 * A call that the API server refused or could not do, with a message in one line. client-node's own
 * error contains headers.
 */
export class ApiError extends InconclusiveError {
  /** The API server's status; undefined when there was no complete answer. */
  readonly status: number | undefined
  /** The API server's message. */
  readonly said: string

  constructor(status: number | undefined, said: string, cause?: unknown) {
    const answer = `the API server answered ${status}${said === '' ? '' : `: ${said}`}`
    super(status === undefined ? said : answer, { cause })
    this.status = status
    this.said = said
  }

  /**
   * Whether the same call may succeed a moment later, because there was no answer or the server is
   * busy.
   */
  get isMomentary(): boolean {
    return this.status === undefined || this.status === 429 || this.status >= 500
  }
}

/** A read that got no answer this time. Another attempt is harmless and may help. */
export class TransientApiError extends ApiError {
  /** Tells `poll` to continue after this error. */
  readonly isTransient = true
}

/**
 * An HTTP library for client-node's clients that throws an ApiError for each answer that is no
 * success. If a GET fails temporarily (no connection, time-out, 429, 5xx, an incomplete answer), it
 * throws a TransientApiError. Calls that change something never do, because the change may have
 * happened.
 *
 * @param timeoutMs time limit of each call; default: the request's own signal
 */
export function transientAware(
  connections: Connections,
  timeoutMs?: number,
): ReturnType<typeof wrapHttpLibrary> {
  return wrapHttpLibrary({
    send: async (request) => {
      const isRead = request.getHttpMethod() === HttpMethod.GET
      let response: ResponseContext
      try {
        response = await connections.send(request, timeoutMs)
      } catch (error) {
        if (error instanceof LoginError) throw error
        const Failure = isRead ? TransientApiError : ApiError
        throw new Failure(undefined, 'the API server did not answer', error)
      }
      const { httpStatusCode: status } = response
      if (status >= 200 && status < 300) return isRead ? withBoundBody(response) : response
      const error = new ApiError(status, messageIn(await response.body.text().catch(() => '')))
      throw isRead && error.isMomentary ? new TransientApiError(status, error.said) : error
    },
  })
}

/**
 * The same answer with errors for its body too. The body comes after the head, and may also fail to
 * arrive.
 */
function withBoundBody({ httpStatusCode, headers, body }: ResponseContext): ResponseContext {
  const read = async <T>(reading: Promise<T>): Promise<T> => {
    try {
      return await reading
    } catch (error) {
      throw new TransientApiError(undefined, "the API server's answer broke off", error)
    }
  }
  return new ResponseContext(httpStatusCode, headers, {
    ...body,
    text: () => read(body.text()),
    binary: () => read(body.binary()),
  })
}

/** The message of a Status object in one line. A proxy may answer with a page instead. */
function messageIn(text: string): string {
  let said = text.slice(0, 200)
  try {
    const status: unknown = JSON.parse(text)
    if (typeof status === 'object' && status !== null && 'message' in status) {
      said = String(status.message)
    }
  } catch {
    // The text is no JSON. Its beginning must be enough.
  }
  return said.replaceAll(/\s+/g, ' ').trim()
}
