import { scenario } from '../../fixtures/index.ts'

/**
 * The volume of one Cassandra node hangs, or becomes slow. Kubernetes doesn't notice: the machine and the
 * pod look healthy.
 */
for (const { name, does, typicalSeconds } of [
  { name: 'stalled', does: 'hangs', typicalSeconds: 180 },
  { name: 'slow', does: 'is slow', typicalSeconds: 180 },
] as const) {
  const isStalled = name === 'stalled'
  scenario(
    name,
    {
      title: `while a Cassandra volume ${does}, its pod stays Ready, clients are served, and no acknowledged write is lost`,
      tags: ['cassandra', 'ec2', 'volume'],
      tier: 'full',
      needs: { zones: 3, capabilities: ['exec', 'ec2'] },
      faults: [isStalled ? 'stall-volume' : 'slow-volume'],
      typicalSeconds,
    },
    async ({ zones, cassandra, faults, expect }) => {
      const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
      const victim = await cassandra.pod(1)
      await victim.watch()
      const clients = await cassandra.underLoad(
        async (running) => {
          await (isStalled ? faults.stallVolume(victim) : faults.slowVolume(victim))
          await expect(victim).toStayReady({ holdSeconds: 60 })
          await expect(regions).toReadBack({ consistency: 'QUORUM' })
          await expect(running).toGoOnIn(zones, { operations: 100 })
        },
        // The node stays in the ring, so its share of the operations is slow for as long as its volume is.
        { downUntilHeal: true },
      )
      await expect(cassandra).toBeUpAndNormal()
      await expect(clients).toHaveLostNothing()
      // Slow answers count as downtime, so only the time without any answer has a limit.
      await expect(clients).toHaveBeenAvailableIn(zones, {
        downUntilHeal: false,
        maxOutageMs: Infinity,
      })
      await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
      await expect(regions).toBeOnEveryReplica()
    },
  )
}
