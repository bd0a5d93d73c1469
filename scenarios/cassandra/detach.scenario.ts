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
      await victim.watch()
      const clients = await cassandra.underLoad(
        async (running) => {
          const { observation } = await faults.detachVolume(victim, { force })
          if (observation.data['attachment'] === 'busy') {
            await running.untilServed({ operations: 50 })
            await faults.detachVolume(victim, { force: true })
          }
          await expect(regions).toReadBack({ consistency: 'QUORUM' })
        },
        {
          afterHeal: async () => {
            await expect(victim).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
            await expect(cassandra).toBeUpAndNormal()
            // The replica loses writes that it had acknowledged but not synced, so an operator repairs it.
            await cassandra.repair(victim)
          },
        },
      )
      await expect(clients).toHaveLostNothing()
      await expect(clients).toHaveBeenAvailable()
      await expect(regions).toHaveAReplicaInEachOf(zones)
    },
  )
}
