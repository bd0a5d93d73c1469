import { ZonefallError } from '../../base/model/errors.ts'
import { inTime, within } from '../../base/std/poll.ts'

/** A server's answer during a fault; undefined if it gives none within seconds. */
export async function askBriefly<T>(pod: string, ask: () => Promise<T>): Promise<T | undefined> {
  try {
    return await inTime(within({ what: `the answer of ${pod}`, budget: 'apiReachable' }, ask))
  } catch (error) {
    if (error instanceof ZonefallError) return undefined
    throw error
  }
}
