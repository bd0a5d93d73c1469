import { scenario } from '../../fixtures/index.ts'

/**
 * Without two of three zones the last server has no majority, so nobody can write. MySQL stays like
 * that even when both zones are back: the last server waits for its old group, which the others have
 * lost. Here it leaves the group after a minute. Then all three form a new one.
 */
scenario(
  'primary-left',
  {
    title:
      'without two of three zones nobody can write, and once both are back the servers form a group again by themselves',
    tags: ['mysql', 'ec2', 'zone', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'ec2'] },
    faults: ['two-zone-outage'],
    typicalSeconds: 270,
  },
  async ({ zones, mysql, faults, expect }) => {
    const primary = await mysql.primary()
    const lost = zones.map(({ name }) => name).filter((name) => name !== primary.zone)
    // The hold is short, so that the zones return while the last server still waits for its old group.
    const clients = await mysql.underLoad(() => faults.multiZoneOutage(lost), {
      downUntilHeal: true,
      holdSeconds: 10,
    })
    await expect(mysql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenRefusedIn([primary.zone], { phase: 'during', of: 'writes' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
  },
)
