import { scenario } from 'zonefall'

scenario(
  'notice',
  { title: 'the primary leaves its node in time', faults: ['interrupt-instance'] },
  async ({ database, faults, expect }) => {
    const primary = await database.primary()
    const clients = await database.underLoad(
      async () => expect(await faults.interruptInstance(primary)).toHaveStoppedInTime(),
      { holdSeconds: 10 },
    )
    await expect(primary).toReturn({ sameVolume: true })
    await expect(clients).toHaveTheirLossMeasured()
    await expect(clients).toHaveBeenAvailable({ maxOutageMs: 60_000 })
  },
)

scenario(
  'drain-and-disks',
  {
    title: 'a replica is drained, loses its disk, and is restored',
    faults: ['drain-node', 'lose-volume', 'restore-volume'],
  },
  async ({ database, faults, expect }) => {
    const primary = await database.primary()
    const replica = async () => (await database.pods()).find(({ name }) => name !== primary.name)!
    const readMark = async () =>
      (await (await replica()).exec(['cat', '/data/mark'], { mayFail: true })).stdout
    const first = await replica()
    await first.exec(['sh', '-c', 'printf kept > /data/mark && sync /data/mark /data'])
    const backup = await database.backUp(first)

    const drain = await faults.drainNode(first)
    expect(drain).toHaveEvicted(first)
    await drain.heal()
    expect(await readMark()).toBe('kept')

    await (await faults.loseVolume(await replica())).heal()
    expect(await readMark()).toBe('')

    await (await faults.restoreVolume(await replica(), backup, first.zone)).heal()
    expect(await readMark()).toBe('kept')
    await expect(database).toBeHealthy()
  },
)
