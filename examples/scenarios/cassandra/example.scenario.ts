import { scenario } from 'zonefall'

/**
 * The folder's name chooses the setup. This is zonefall's own Cassandra, unless
 * databases.cassandra.manifests in zonefall.config.ts names yours.
 */
scenario(
  'restart',
  {
    title: 'a deleted pod returns with its volume, and its data stays readable',
    tags: ['example'],
    needs: { zones: 3 },
    faults: ['delete-pod'],
    typicalSeconds: 150,
  },
  async ({ cassandra, expect }) => {
    const rows = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    const pod = await cassandra.pod(0)
    await pod.delete()
    await expect(pod).toReturn({ sameVolume: true, sameName: true })
    await expect(rows).toReadBack({ consistency: 'QUORUM' })
  },
)
