import { scenario } from 'zonefall'

/** The disruption budget allows one eviction, so the second node is not drained. */
scenario(
  'drain',
  { title: 'two nodes are drained', faults: ['drain-node'] },
  async ({ database, faults, expect }) => {
    const [one, other] = [await database.pod(1), await database.pod(2)]
    await faults.drainNode(one)
    expect(await faults.drainNode(other, { timeoutSeconds: 3 })).toHaveEvicted(other)
  },
)

scenario(
  'notice',
  { title: 'a second server stops in time', faults: ['drain-node', 'interrupt-instance'] },
  async ({ database, faults, expect }) => {
    const [one, other] = [await database.pod(1), await database.pod(2)]
    await faults.drainNode(one)
    expect(await faults.interruptInstance(other, { outOfService: true })).toHaveStoppedInTime()
  },
)
