import { scenario, type ScenarioFixtures } from '../../fixtures/index.ts'

/**
 * CloudNativePG promotes a standby when the primary's zone is lost. Until then nobody can write.
 * Most of this time passes before Kubernetes counts the node as lost. It takes minutes longer if the
 * operator was in the same zone, because the operator must first start elsewhere. Replication is
 * asynchronous, so acknowledged writes may be lost. The report says how many.
 * `writes` is for your own cluster, and leaves the primary where it is.
 */
const needs = { zones: 3, capabilities: ['exec', 'outage', 'cloudnative-pg'] } as const
const tags = ['postgresql', 'zone'] as const

/**
 * Kubernetes counts the node as lost after 50 s. Then the old primary's Lease must run out and a
 * standby must be promoted: 30 s.
 */
const TAKES_OVER_MS = 150_000
/** The operator's pod is evicted from its lost node 300 s after that. */
const WITHOUT_OPERATOR_MS = 500_000

interface Options {
  /** Whether the operator is lost with the primary. */
  readonly ofOperator: boolean
  readonly maxGapMs: number
}

/** Takes the primary's zone away until another server takes writes, and then brings it back. */
async function loseThePrimary(
  { zones, postgresql, faults, expect }: ScenarioFixtures,
  { ofOperator, maxGapMs }: Options,
) {
  const primary = await postgresql.primaryInZone({ ofOperator })
  const others = zones.filter(({ name }) => name !== primary.zone)
  const clients = await postgresql.clientsInEveryZone({ workload: 'set', readShare: 0.2 })
  await clients.start()
  await clients.untilServed({ operations: 100 })

  const outage = await faults.zoneOutage(primary.zone)
  await postgresql.untilFailedOver(primary)
  await clients.untilServed({ operations: 100, zones: others })
  await clients.untilSteady({ zones: others, of: 'reads' })

  await outage.heal()
  await expect(postgresql).toReplicate()
  await clients.untilServed({ operations: 100 })
  await clients.untilSteady({ zones: others })
  await clients.stop()
  await expect(clients).toHaveHadOnePrimary()
  await expect(clients).toHaveBeenAvailableIn(others, { phase: 'before' })
  await expect(clients).toHaveBeenAvailableIn(others, { of: 'reads' })
  await expect(clients).toHaveBeenAvailableIn(others, { of: 'writes', maxGapMs })
  await expect(clients).toHaveBeenAvailableIn(others, { phase: 'after' })
  return clients
}

scenario(
  'primary',
  {
    title:
      "after the loss of the primary's zone a standby takes over, and the old primary follows it later",
    tags,
    needs,
    faults: ['zone-outage'],
    typicalSeconds: 300,
  },
  async (fixtures) => {
    const options = { ofOperator: false, maxGapMs: TAKES_OVER_MS }
    const clients = await loseThePrimary(fixtures, options)
    await fixtures.expect(clients).toHaveTheirLossMeasured()
  },
)

scenario(
  'operator',
  {
    title:
      'if the operator is lost with the primary, a standby takes over once the operator runs elsewhere',
    tags,
    needs,
    faults: ['zone-outage'],
    typicalSeconds: 600,
  },
  async (fixtures) => {
    const options = { ofOperator: true, maxGapMs: WITHOUT_OPERATOR_MS }
    const clients = await loseThePrimary(fixtures, options)
    await fixtures.expect(clients).toHaveTheirLossMeasured()
  },
)

scenario(
  'writes',
  {
    title:
      "during an outage of the primary's zone the other zones read and write, and no acknowledged write is lost unless a goal allows it",
    tags,
    needs,
    faults: ['zone-outage'],
    typicalSeconds: 300,
    onlyAsked: true,
  },
  async ({ database, postgresql }) => database.survive((await postgresql.primary()).zone),
)
