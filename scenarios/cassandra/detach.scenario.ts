import { scenario } from '../../fixtures/index.ts'

/**
 * Detaches a volume under a running database, normally and by force. Nitro instances release it at
 * once either way. Xen instances keep it `busy`, and the database goes on, until it is detached by
 * force. The report says which it was.
 */
for (const { name, force, how } of [
  { name: 'normal', force: false, how: 'detached' },
  { name: 'forced', force: true, how: 'force-detached' },
]) {
  scenario(
    name,
    {
      title: `no acknowledged write is lost when a pod's volume is ${how}, and the pod returns with it`,
      tags: ['cassandra', 'ec2', 'volume'],
      needs: { zones: 3, capabilities: ['exec', 'ec2'] },
      faults: ['detach-volume'],
      typicalSeconds: 240,
    },
    async ({ zones, cassandra, faults, expect }) => {
      const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
      const victim = await cassandra.pod(1)
      const others = zones.filter(({ name }) => name !== victim.zone)
      await victim.watch()
      const clients = await cassandra.clientsInEveryZone({ workload: 'set' })
      await clients.start()
      await clients.untilServed({ operations: 100 })

      const detached = await faults.detachVolume(victim, { force })
      const isBusy = detached.observation.data['attachment'] === 'busy'
      if (isBusy) await clients.untilServed({ operations: 50 })
      const torn = isBusy ? await faults.detachVolume(victim, { force: true }) : detached
      await expect(regions).toReadBack({ consistency: 'QUORUM' })
      await clients.untilServed({ operations: 200, zones: others })
      await clients.untilSteady({ zones: others })

      await torn.heal()
      if (isBusy) await detached.heal()
      await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
      await expect(cassandra).toBeUpAndNormal()
      await cassandra.repair(victim)
      await clients.untilSteady({ zones: others })
      await clients.stop()
      await expect(clients).toHaveLostNothing()
      await expect(clients).toHaveBeenAvailableIn(others)
      await expect(regions).toHaveAReplicaInEachOf(zones)
    },
  )
}
