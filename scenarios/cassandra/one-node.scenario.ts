import { scenario } from '../../fixtures/index.ts'

/** One node is drained, as for an upgrade, or gets the notice of a Spot instance. */
scenario(
  'drain',
  {
    title: 'while one node is drained the clients are served',
    tags: ['cassandra', 'scheduling'],
    tier: 'full',
    needs: { zones: 3, capabilities: ['exec'] },
    faults: ['drain-node'],
    skipIfRefused: true,
    typicalSeconds: 160,
  },
  async ({ cassandra, faults, expect }) => {
    const victim = await cassandra.pod(2)
    const clients = await cassandra.underLoad(async () => {
      expect(await faults.drainNode(victim)).toHaveEvicted(victim)
    })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
  },
)

scenario(
  'notice',
  {
    title: 'a server stops within the two minutes of a Spot notice, and returns on a new node',
    tags: ['cassandra', 'ec2'],
    tier: 'full',
    needs: { zones: 3, capabilities: ['exec', 'ec2'] },
    faults: ['interrupt-instance'],
    skipIfRefused: true,
    typicalSeconds: 280,
  },
  async ({ cassandra, faults, expect }) => {
    const victim = await cassandra.pod(2)
    const clients = await cassandra.underLoad(async () => {
      expect(await faults.interruptInstance(victim)).toHaveStoppedInTime()
    })
    await expect(victim).toReturn({ sameVolume: true })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable()
  },
)
