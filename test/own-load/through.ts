import { receiptsIn } from '../../lib/base/model/operation.ts'
import { newLoadName } from '../../lib/runner/scenario/clients/clients-load.ts'
import type { BundledDatabase } from '../../lib/traffic/agent/bundle.ts'
import type { OperationAccess } from '../../lib/traffic/driver/client/access.ts'
import { checkDurability } from '../../lib/verdict/checkers/durability.ts'
import { LocalClients } from './local-clients.ts'

/** Two clients write before and after a fault. */
export async function through(
  bundled: BundledDatabase,
  access: OperationAccess,
  fault: (clients: LocalClients) => Promise<unknown>,
) {
  await using clients = new LocalClients(access, { name: newLoadName(), zones: ['a', 'b'] })
  await clients.start(bundled)
  await clients.untilWritten(20)
  await fault(clients)
  await clients.untilWritten(100)
  const records = await clients.stop()
  const { verdict, summary, evidence, missed } = checkDurability(records, {
    clockUncertaintyNs: 1e8,
  })
  const receipts = receiptsIn(records).map(({ receipt }) => receipt)
  return { verdict, summary, missed, records, receipts, lost: evidence.lostAcknowledged?.count }
}
