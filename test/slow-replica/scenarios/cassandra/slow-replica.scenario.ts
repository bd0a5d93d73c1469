import assert from 'node:assert/strict'
import { scenario } from '../../../../fixtures/index.ts'
import { readRegionOnReplica } from '../../../../fixtures/cassandra/driver/aws-regions.ts'
import type { PodSession } from '../../../../lib/databases/cassandra/driver/pod-session.ts'
import { sessionWith } from '../../../../lib/databases/cassandra/sessions.ts'

const ONE = { consistency: 'ONE' } as const
const SCAN = 'SELECT id FROM slow.rows WHERE part = 0 AND value = 1 ALLOW FILTERING'

/** One node has this partition, and takes tens of milliseconds to scan it. */
async function writeLargePartition(session: PodSession): Promise<void> {
  const statements = [
    "CREATE KEYSPACE slow WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
    'CREATE TABLE slow.rows (part int, id int, value int, PRIMARY KEY (part, id))',
    ...Array.from({ length: 200 }, (_, batch) => {
      const inserts = Array.from(
        { length: 500 },
        (__, row) => `INSERT INTO slow.rows (part, id, value) VALUES (0, ${batch * 500 + row}, 0);`,
      )
      return `BEGIN UNLOGGED BATCH ${inserts.join(' ')} APPLY BATCH`
    }),
  ]
  for (const statement of statements) await session.execute(statement, [], ONE)
}

scenario(
  'own-rows',
  { title: 'a node whose last reads were slow still serves its own rows', tags: [], faults: [] },
  async ({ cassandra, expect }) => {
    const rows = await cassandra.writeAwsRegions({ consistency: 'ALL' })
    await writeLargePartition(await sessionWith(rows.context, rows.deployment.podName(0)))

    const asked: number[] = []
    for (const { pod, ip = '' } of await rows.deployment.placements()) {
      const session = await sessionWith(rows.context, pod)
      for (let scan = 0; scan < 50; scan += 1) await session.execute(SCAN, [], ONE)
      const read = await readRegionOnReplica(session, ip, rows.codes[0] ?? '')
      assert.ok(read, `${pod} sent every read to another node.`)
      asked.push(read.asked)
    }
    assert.ok(Math.max(...asked) > 1, 'No node was slow enough to send a read to another.')
    await expect(rows).toBeOnEveryReplica()
  },
)
