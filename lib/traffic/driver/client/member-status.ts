import { z } from 'zod'
import {
  type ConnectOptions,
  type Driver,
  type MemberStatus,
  UnsupportedError,
} from '../../../base/model/driver.ts'
import { alone, closeQuietly, withSignal } from './connecting.ts'
import { openInTime } from './dialer.ts'

const statusShape = z.object({ problems: z.array(z.string()) })

/**
 * Asks one process about itself, on a connection of its own.
 *
 * @throws the driver's error; NoAnswerInTime
 */
export async function memberStatus(
  driver: Driver,
  to: Pick<
    ConnectOptions,
    'host' | 'port' | 'helper' | 'dataName' | 'login' | 'options' | 'timeoutMs'
  >,
): Promise<MemberStatus> {
  const { timeoutMs } = to
  const connection = await withSignal(timeoutMs, (signal) =>
    openInTime(driver, { ...to, ...alone(to), role: 'member', signal }),
  )
  try {
    if (!connection.status) return { problems: [] }
    const status = await withSignal(timeoutMs, async () => connection.status?.())
    if (status && statusShape.safeParse(status).success) return status
    throw new UnsupportedError(
      "The driver's status() must return an object with a list of problems.",
    )
  } finally {
    await withSignal(timeoutMs, () => closeQuietly(connection)).catch(() => undefined)
  }
}
