import { type Pod, scenario, type ScenarioFixtures } from '../../fixtures/index.ts'

/**
 * A group acknowledges a write once a majority has received it, before they have applied it. A new
 * primary must first work off its backlog, so the failover of a lagging group takes a while.
 */

type Tools = Pick<ScenarioFixtures, 'mysql' | 'check' | 'expect'>

const OWN_STATE = `SELECT member_role AS role, count_transactions_remote_in_applier_queue AS backlog
  FROM performance_schema.replication_group_member_stats
  JOIN performance_schema.replication_group_members USING (member_id) WHERE member_id = @@server_uuid`

/** Runs `body` while the replicas are behind. It can check that the failover has begun, but not ended. */
async function whileLagging(
  { mysql, check, expect }: Tools,
  body: (primary: Pod, checkMidway: (name: string) => Promise<unknown>) => Promise<void>,
): Promise<void> {
  const primary = await mysql.primary()
  const replicas = (await mysql.pods()).filter(({ name }) => name !== primary.name)
  const ask = async (statement: string) =>
    (await Promise.all(replicas.map((pod) => mysql.query(statement, [], { pod })))).flat()
  const checkMidway = (name: string): Promise<unknown> =>
    check(
      name,
      async () => {
        const elected = (await ask(OWN_STATE)).find(({ role }) => role === 'PRIMARY')
        expect(Number(elected?.['backlog'])).toBeGreaterThan(0)
      },
      { withinSeconds: 60 },
    )

  try {
    // Each commit then takes a second, as on a slow disk.
    await ask('SET GLOBAL binlog_group_commit_sync_delay = 1000000')
    await check(
      'the replicas lag',
      async () => {
        const backlogs = (await ask(OWN_STATE)).map(({ backlog }) => Number(backlog))
        expect(Math.min(...backlogs)).toBeGreaterThan(1000)
      },
      { withinSeconds: 180 },
    )
    await body(primary, checkMidway)
  } finally {
    await ask('SET GLOBAL binlog_group_commit_sync_delay = 0')
  }
}

scenario(
  'failover',
  {
    title: 'a failover to a replica that lags loses no acknowledged write',
    tags: ['mysql', 'zone', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'outage'] },
    faults: ['zone-outage'],
    typicalSeconds: 200,
  },
  async ({ mysql, faults, check, expect }) => {
    const clients = await mysql.underLoad(() =>
      whileLagging({ mysql, check, expect }, async (primary, checkMidway) => {
        await faults.zoneOutage(primary.zone)
        await checkMidway('a replica with a backlog is elected')
      }),
    )
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
  },
)

scenario(
  'zone-returns',
  {
    title:
      "the old primary's zone returns in the middle of the failover, and no acknowledged write is lost",
    tags: ['mysql', 'zone', 'durability'],
    needs: { zones: 3, capabilities: ['exec', 'ec2', 'nacl'] },
    faults: ['zone-partition'],
    typicalSeconds: 200,
  },
  async ({ mysql, faults, check, expect }) => {
    const clients = await mysql.underLoad(
      () =>
        whileLagging({ mysql, check, expect }, async (primary, checkMidway) => {
          const partition = await faults.partitionZone(primary.zone)
          await checkMidway('a replica with a backlog is elected')
          await partition.heal()
          await checkMidway('the zone is back before the new primary has caught up')
        }),
      // Without this, the heal would wait until the failover is over.
      { downUntilHeal: true },
    )
    await expect(mysql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveHadOnePrimary()
  },
)
