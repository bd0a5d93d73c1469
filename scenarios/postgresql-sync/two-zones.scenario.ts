import { scenario } from '../../fixtures/index.ts'

/**
 * The primary is left alone. Each commit must reach a standby first, so all commits wait until one is
 * back. A waiting commit keeps its connection even when its client has given up. With
 * many such commits, the primary has no connection left and refuses reads, too.
 */
scenario(
  'standbys',
  {
    title: 'without both standbys nobody can commit, and no acknowledged write is lost',
    tags: ['postgresql', 'ec2', 'zone', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'ec2', 'cloudnative-pg'] },
    faults: ['two-zone-outage'],
    typicalSeconds: 300,
  },
  async ({ zones, postgresql, faults, expect }) => {
    const primary = await postgresql.primary()
    const lost = zones.map(({ name }) => name).filter((name) => name !== primary.zone)
    const clients = await postgresql.underLoad(() => faults.multiZoneOutage(lost), {
      readShare: 0.5,
      downUntilHeal: true,
    })
    await expect(postgresql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenRefusedIn([primary.zone], { phase: 'during', of: 'writes' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
  },
)
