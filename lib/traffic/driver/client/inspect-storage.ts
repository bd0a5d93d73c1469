import { z } from 'zod'
import {
  type ConnectOptions,
  type Driver,
  LOSS_ID,
  type StorageReport,
  UnsupportedError,
} from '../../../base/model/driver.ts'
import { alone, withSignal } from './connecting.ts'

/** A loss whose id the consent can't hold could never be accepted. */
export const lossesShape = z.array(
  z.object({ id: z.string().regex(new RegExp(`^${LOSS_ID}$`)), text: z.string(), fix: z.string() }),
)
const reportShape = z.object({
  directories: z.array(z.string().startsWith('/')).optional(),
  losses: lossesShape,
})

/**
 * Asks one server how it keeps its data. A driver without `inspect` reports nothing.
 *
 * @throws the driver's error; NoAnswerInTime
 */
export async function inspectStorage(
  driver: Driver,
  to: Pick<ConnectOptions, 'host' | 'port' | 'login' | 'options' | 'timeoutMs'>,
): Promise<StorageReport> {
  if (!driver.inspect) return { losses: [] }
  const report = await withSignal(to.timeoutMs, async (signal) =>
    driver.inspect?.({ ...to, ...alone(to), dataName: 'zonefall_unused', role: 'member', signal }),
  )
  if (report && reportShape.safeParse(report).success) return report
  throw new UnsupportedError(
    "The driver's inspect() must return absolute directories, and losses with an id such as no-persistence, a text and a fix.",
  )
}
