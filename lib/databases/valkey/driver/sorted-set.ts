/** Several sets share one sorted set, as members `"set"id`. So `tearDown` never has to scan the user's keys. */
import type { ConnectOptions } from '../../../traffic/driver/index.ts'
import type { Options } from '../review.ts'
import type { Session } from './session.ts'

export async function addMember(
  { send }: Session,
  key: string,
  set: string,
  id: string,
): Promise<void> {
  await send('ZADD', key, '0', `${JSON.stringify(set)}${id}`)
}

export async function listMembers({ send }: Session, key: string, set: string): Promise<string[]> {
  const prefix = JSON.stringify(set)
  // `#` is the character after the closing quote.
  const members = await send<string[]>('ZRANGEBYLEX', key, `[${prefix}`, `(${prefix.slice(0, -1)}#`)
  return members.map((member) => member.slice(prefix.length))
}

/** The primary has applied the write, so no error from here may pass for a refusal. */
export async function waitForReplicas(
  { send }: Session,
  { options: { wait }, timeoutMs }: ConnectOptions<Options>,
): Promise<void> {
  if (wait === 0) return
  const limitMs = Math.ceil(timeoutMs * 0.8)
  const count = await send<number>('WAIT', `${wait}`, `${limitMs}`).catch((error: unknown) => {
    throw new Error(`WAIT failed: ${String(error)}`, { cause: error })
  })
  if (count < wait) throw new Error(`WAIT ${wait} answered ${count}`)
}
