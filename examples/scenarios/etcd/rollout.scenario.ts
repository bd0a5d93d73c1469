import { defineFault, scenario } from 'zonefall'

// For an upgrade, give the container a new `image` instead.
const containers = [{ name: 'etcd', env: [{ name: 'ETCD_LOG_LEVEL', value: 'warn' }] }]

const newSetting = defineFault({
  name: 'new-setting',
  does: 'restarts the servers one by one with another log level',
  changes: [
    { kind: 'StatefulSet', name: 'etcd', patch: { spec: { template: { spec: { containers } } } } },
  ],
})

scenario(
  'and-back',
  {
    title: 'clients are served during a rollout and its rollback',
    faults: [newSetting],
    typicalSeconds: 120,
  },
  async ({ database, zones, faults, expect }) => {
    const clients = await database.clientsInEveryZone()
    await clients.start()
    await clients.untilServed({ operations: 50 })
    const rollout = await faults.inject(newSetting)
    await expect(clients).toGoOnIn(zones, { operations: 100 })
    await rollout.heal()
    await expect(database).toBeHealthy()
    await clients.untilSteady()
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, { of: 'writes', maxGapMs: 10_000 })
  },
)
