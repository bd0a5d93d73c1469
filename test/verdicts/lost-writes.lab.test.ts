import { expect, test } from 'vitest'
import { runManifests } from './run-manifests.ts'

// A primary that is cut off goes on acknowledging writes, while Sentinel promotes a replica.
test(
  'Valkey with asynchronous replication loses writes in a partition, and does not survive',
  { timeout: 15 * 60_000 },
  async () => {
    const run = await runManifests('manifests/valkey', undefined, '--timers', 'short')

    expect(run).toMatchObject({
      exitCode: 1,
      zoneLoss: [{ survives: false }],
      trials: [{ fault: 'zone-partition', survived: false }],
      leaks: [],
    })
    const [trial] = run.trials
    expect(trial?.causes[0]?.id).toBe('async-commits')
    expect(trial?.loss?.lost).toBeGreaterThan(0)
    // The other zones' writes are safe, so a count near the total would come from wrong reads.
    expect(trial?.loss?.lost).toBeLessThan((trial?.loss?.acknowledged ?? 0) / 2)
    const [{ load } = {}] = run.results.flatMap(({ numbers = [] }) => numbers)
    expect(load?.forZones).toEqual([trial?.zone])
    // Two zones alone would send 40 operations a second.
    expect(load?.offeredPerSecond).toBeGreaterThan(55)
  },
)
