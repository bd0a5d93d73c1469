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

async function loseThePrimary(
  { postgresql, faults, expect }: ScenarioFixtures,
  { ofOperator, maxGapMs }: Options,
): Promise<void> {
  const primary = await postgresql.primaryInZone({ ofOperator })
  const clients = await postgresql.underLoad(
    async () => {
      await faults.zoneOutage(primary.zone)
      await postgresql.untilFailedOver(primary)
    },
    { readShare: 0.2 },
  )
  await expect(postgresql).toReplicate()
  await expect(clients).toHaveHadOnePrimary()
  await expect(clients).toHaveBeenAvailable({ phase: 'before' })
  await expect(clients).toHaveBeenAvailable({ of: 'reads' })
  await expect(clients).toHaveBeenAvailable({ of: 'writes', maxGapMs })
  await expect(clients).toHaveBeenAvailable({ phase: 'after' })
  await expect(clients).toHaveTheirLossMeasured()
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
  (fixtures) => loseThePrimary(fixtures, { ofOperator: false, maxGapMs: TAKES_OVER_MS }),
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
  (fixtures) => loseThePrimary(fixtures, { ofOperator: true, maxGapMs: WITHOUT_OPERATOR_MS }),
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
