import { ADDRESS_CACHE_MS, CONNECTION_LIFETIME_MS } from '../../traffic/driver/client/access.ts'
import type { ChosenEntrances } from './choose-entrances.ts'

/**
 * What the answer assumes of an application's connections and addresses.
 *
 * @param directory the helper that clients ask for the primary, such as `sentinel`
 */
export function routeConditions(
  { untested, untestedReads }: ChosenEntrances,
  directory?: string,
): string[] {
  const asked = directory === undefined ? 'DNS' : `DNS or the ${directory}`
  const others = untested.map(({ name }) => name).join(', ')
  return [
    `Clients kept some connections until an error or timeout, and renewed the others every ${CONNECTION_LIFETIME_MS / 1000} s. Without ${asked}, they knew an address for ${ADDRESS_CACHE_MS / 1000} s.`,
    ...(others === ''
      ? []
      : [`Writes through ${others} were not tested. The setting writesTo chooses the address.`]),
    ...(untestedReads
      ? [`Reads through ${untestedReads.name} were not tested. The setting readsFrom adds them.`]
      : []),
  ]
}
