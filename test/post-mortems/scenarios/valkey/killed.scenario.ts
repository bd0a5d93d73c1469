import { scenario } from 'zonefall'

/** The test kills the run during the notice. */
scenario(
  'all',
  {
    title: 'nothing is left of any of these faults',
    faults: ['lose-volume', 'restore-volume', 'drain-node', 'interrupt-instance'],
  },
  async ({ database, faults }) => {
    const [one, other] = [await database.pod(1), await database.pod(2)]
    await faults.restoreVolume(one, await database.backUp(one), one.zone)
    await faults.loseVolume(other)
    await faults.drainNode(one, { timeoutSeconds: 1 })
    await faults.interruptInstance(await database.pod(0))
  },
)
