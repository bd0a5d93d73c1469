import { lookup } from 'node:dns'
import type { Address, ConnectOptions, Driver, MemberStatus } from '../../../base/model/driver.ts'

/** What a run would give to a writer, with a time limit that suits a busy machine. */
export function connectOptions<Options>(
  given: Address & { readonly options: Options } & Partial<ConnectOptions<Options>>,
): ConnectOptions<Options> {
  return {
    role: 'write',
    servers: [given],
    helpers: {},
    isProxied: false,
    dataName: 'zonefall_test',
    login: {},
    lookup,
    timeoutMs: 30_000,
    signal: new AbortController().signal,
    ...given,
  }
}

/** A member's status with the type of its details, as if it were a pod in a zone of its own. */
export async function askMember<Options, Details>(
  driver: Driver<Options, Details>,
  to: ConnectOptions<Options>,
  pod = 'a',
): Promise<MemberStatus<Details> & Record<'pod' | 'zone' | 'ip', string>> {
  const connection = await driver.open({ ...to, role: 'member' })
  try {
    const status = (await connection.status?.()) ?? { problems: ['It has no status.'] }
    return { ...status, pod, zone: `zone-${pod}`, ip: to.host }
  } finally {
    await connection.close()
  }
}
