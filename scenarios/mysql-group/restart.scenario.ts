import { scenario } from '../../fixtures/index.ts'

/**
 * MySQL never starts a new group by itself, so nobody can write after all servers were down. Here
 * the server that has every transaction starts a new group. A server outside the group must refuse
 * writes: it could not join any more, and its rows would be lost.
 */
scenario(
  'all-pods',
  {
    title:
      'after all pods were deleted at once, they form one group again and lose no acknowledged write',
    tags: ['mysql', 'durability'],
    needs: { zones: 3, capabilities: ['exec'] },
    faults: ['delete-pod'],
    typicalSeconds: 150,
  },
  async ({ zones, mysql, expect }) => {
    const pods = await mysql.pods()
    const clients = await mysql.underLoad(async () => {
      await mysql.deleteAtOnce(pods)
      for (const pod of pods) {
        await expect(pod).toReturn({ sameName: true, sameVolume: true, sameHostId: true })
      }
    })
    await expect(mysql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, {
      phase: 'after',
      of: 'writes',
      minRatio: 0,
    })
  },
)
