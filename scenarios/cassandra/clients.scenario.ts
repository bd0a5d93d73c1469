import { scenario } from '../../fixtures/index.ts'

/**
 * Clients in every zone send operations on a fixed schedule, whether or not earlier ones were
 * answered. While a pod is deleted and comes back, they lose nothing and are hardly interrupted.
 */
scenario(
  'pod-deleted',
  {
    title: 'clients in every zone lose no acknowledged write while a pod is deleted and returns',
    tags: ['cassandra', 'clients'],
    needs: { zones: 3 },
    faults: ['delete-pod'],
    typicalSeconds: 150,
  },
  async ({ zones, cassandra, expect }) => {
    const victim = await cassandra.pod(1)
    const clients = await cassandra.underLoad(() => victim.delete())
    await expect(victim).toReturn({ sameVolume: true, sameName: true })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'before' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'during' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
  },
)
