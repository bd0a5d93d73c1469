import { scenario } from 'zonefall'
import type { FaultName } from '../../../../lib/base/model/built-in-faults.ts'
import { drowsy, FAULT_BODIES } from './fault-bodies.ts'

const MAY_STOP_IT = new Set([
  'two-zone-outage',
  'zone-packet-loss',
  'zone-link-cut',
  'zone-volume-stall',
  'zone-delay',
])

for (const [key, body] of Object.entries(FAULT_BODIES)) {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- `scenario` refuses any other name.
  const name = key as FaultName
  const first = name === 'out-of-service' ? (['power-cut'] as const) : []
  scenario(
    name,
    { title: name, faults: [...first, name === 'patch-object' ? drowsy : name] },
    async ({ database, faults, expect }) => {
      const primary = await database.primary()
      const [replica, other] = (await database.pods()).filter((pod) => pod.name !== primary.name)
      const clients = await database.underLoad(() => body(faults, replica!, other!, database), {
        downUntilHeal: MAY_STOP_IT.has(name),
      })
      await expect(clients).toHaveLostNothing()
      await expect(clients).toHaveBeenAvailable({ maxOutageMs: 90_000 })
    },
  )
}
