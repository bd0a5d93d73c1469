import { scenario, type ScenarioFixtures } from '../../fixtures/index.ts'

/**
 * The zone with the most pods is lost, while clients in every zone read and write. In `quorum`, all
 * machines of the zone fail at once.
 * `pods` is for clusters that don't allow privileged pods: it cordons the nodes of the zone and deletes
 * the database's pods there.
 */
const tags = ['cassandra', 'zone'] as const

type Pods = Awaited<ReturnType<ScenarioFixtures['cassandra']['pods']>>

/** @param take takes the zone away */
async function survive(
  { zones, cassandra, expect }: ScenarioFixtures,
  take: (zone: string, pods: Readonly<Pods>) => Promise<unknown>,
): Promise<void> {
  await expect(cassandra).toBeSpreadOver(2)
  await expect(cassandra).toKeepItsLogins()
  const regions = await cassandra.writeAwsRegions({ consistency: 'QUORUM' })
  const keys = await cassandra.writeKeys()
  const { zone, pods } = await cassandra.fullestZone()
  const others = zones.filter(({ name }) => name !== zone)
  let later!: typeof regions
  const clients = await cassandra.underLoad(async (running) => {
    await take(zone, pods)
    await expect(cassandra).toSeeDown(...pods)
    await expect(keys).toAllBeServedWithout(zone)
    await expect(regions).toReadBack({ consistency: 'QUORUM' })
    later = await cassandra.write(
      [{ regioncode: 'ap-east-1', city: 'Hong Kong', country: 'China' }],
      { consistency: 'QUORUM' },
    )
    await expect(running).toGoOnIn(others, { operations: 200 })
  })
  await expect(cassandra).toBeUpAndNormal()
  await expect(clients).toHaveLostNoMoreThanAllowed()
  await expect(clients).toHaveBeenAvailableIn(others, { phase: 'before' })
  await expect(clients).toHaveBeenAvailableIn(others)
  await expect(clients).toHaveBeenAvailableIn(others, { phase: 'after' })
  await expect(keys).toReadBack()
  // A power cut loses writes that a replica had acknowledged but not synced. A repair brings them back.
  for (const pod of pods) await cassandra.repair(pod)
  await expect(regions).toBeOnEveryReplica()
  await expect(later).toBeOnEveryReplica()
}

scenario(
  'quorum',
  {
    title:
      'during a zone outage the other zones are served at QUORUM, and no acknowledged write is lost unless a goal allows it',
    tags,
    needs: { zones: 3, capabilities: ['exec', 'outage'] },
    faults: ['zone-outage'],
    typicalSeconds: 260,
  },
  (fixtures) => survive(fixtures, (zone) => fixtures.faults.zoneOutage(zone)),
)

scenario(
  'pods',
  {
    title:
      'without the pods of a zone the other zones are served at QUORUM, and no acknowledged write is lost unless a goal allows it',
    tags,
    needs: { zones: 3, capabilities: ['exec'] },
    faults: ['cordon-zone', 'delete-pod'],
    typicalSeconds: 240,
  },
  (fixtures) =>
    survive(fixtures, async (zone, pods) => {
      await fixtures.faults.cordonZone(zone)
      await fixtures.cassandra.deleteAtOnce(pods)
    }),
)
