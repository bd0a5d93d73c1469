import { scenario } from 'zonefall'

/** No fault: the quickest way to see that zonefall can deploy your manifests and log in. */
scenario(
  'read-back',
  { title: 'the database starts, and returns the rows it took', tags: ['example'], faults: [] },
  async ({ cassandra, expect }) => {
    const rows = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
    await expect(rows).toReadBack({ consistency: 'QUORUM' })
  },
)
