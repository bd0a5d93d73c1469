import type { DatabaseAccess } from '../../base/model/database-access.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { Surroundings } from '../topology/surroundings.ts'
import { fullName } from './candidates.ts'
import type { Candidate } from './candidate.ts'
import type { Holder, Holders } from './holders.ts'
import type { Protocol } from './protocol.ts'

/** What is known of a database while its Services, login and TLS are looked for. */
export interface Search {
  readonly candidate: Candidate
  readonly protocol: Protocol
  readonly around: Surroundings
  readonly holders: Holders
  /** Its key in the setting `databases`, and what the user has set there. */
  readonly setup: string
  readonly given: DatabaseAccess
  /** Sentences for the user. */
  readonly notes: string[]
}

/**
 * @returns undefined if the user may not read the Secret; the check of the rights says how to fix that
 * @throws PreflightError if the Secret or one of these keys is missing
 */
export async function requireKeys(
  { holders, candidate, setup }: Search,
  name: string,
  keys: readonly (string | undefined)[],
): Promise<Holder | undefined> {
  const secret = await holders.get('Secret', name)
  if (!secret && holders.wasForbidden) return undefined
  const held = Object.keys(secret?.data ?? {})
  const missing = keys.find((key) => key !== undefined && !held.includes(key))
  if (missing === undefined) return secret
  const problem = secret ? `has no key ${missing}, only ${held.join(', ') || 'none'}` : 'is missing'
  throw new PreflightError(`The Secret ${name} for ${fullName(candidate)} ${problem}.`, {
    hint: `Name a Secret of namespace ${holders.namespace} and its keys under databases.${setup} in zonefall.config.ts.`,
  })
}
