import { scenario } from '../../fixtures/index.ts'

/**
 * A network ACL cuts off a zone. Afterwards hints make all replicas equal, or a repair where no
 * hints were kept.
 */
const needs = { zones: 3, capabilities: ['exec', 'ec2', 'nacl'] } as const

scenario(
  'quorum',
  {
    title:
      'a partitioned zone is refused QUORUM, the others are served, and afterwards all replicas agree',
    tags: ['cassandra', 'ec2', 'network'],
    needs,
    faults: ['zone-partition'],
    typicalSeconds: 240,
  },
  async ({ zones, cassandra, faults, expect }) => {
    const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const victim = await cassandra.pod(2)
    let later!: typeof regions
    const clients = await cassandra.underLoad(
      async () => {
        await faults.partitionZone(victim.zone)
        await expect(cassandra).toSeeDown(victim)
        await expect(regions).toReadBack({ consistency: 'QUORUM' })
        later = await cassandra.write(
          [{ regioncode: 'ap-east-1', city: 'Hong Kong', country: 'China' }],
          { consistency: 'QUORUM' },
        )
      },
      {
        statements: false,
        afterHeal: (running) => expect(running).toBeOnEveryReplica({ repairFrom: victim }),
      },
    )
    await expect(cassandra).toBeUpAndNormal()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
    await expect(clients).toHaveBeenRefusedIn([victim.zone], { phase: 'during' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
    await expect(regions).toBeOnEveryReplica()
    await expect(later).toBeOnEveryReplica()
  },
)

scenario(
  'repair',
  {
    title: 'without hints, a repair brings a partitioned zone the writes that it missed',
    tags: ['cassandra', 'ec2', 'network'],
    needs,
    faults: ['zone-partition'],
    typicalSeconds: 240,
  },
  async ({ cassandra, faults, expect }) => {
    const victim = await cassandra.pod(2)
    await cassandra.keepNoHints()
    const clients = await cassandra.underLoad(
      async () => {
        await faults.partitionZone(victim.zone)
        await expect(cassandra).toSeeDown(victim)
      },
      {
        statements: false,
        // Clients that read would repair the rows that the repair is tested with.
        readShare: 0,
        afterHeal: (running) =>
          expect(running).toBeOnEveryReplica({ repairFrom: victim, needsRepair: true }),
      },
    )
    await expect(cassandra).toBeUpAndNormal()
    await expect(clients).toHaveLostNothing()
  },
)
