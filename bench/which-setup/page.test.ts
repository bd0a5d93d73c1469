import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { ZoneService } from '../../lib/model/fault-numbers.ts'
import type { FaultName, ScenarioInfo } from '../../lib/model/scenario.ts'
import type { RunSummary } from '../../lib/model/summary.ts'
import { summarySchema } from '../../lib/model/summary.ts'
import { whichSetup } from './page.ts'

/** Reports of two runs on the lab, without the data that the page doesn't need. */
const recorded = (name: string): RunSummary =>
  summarySchema.parse(
    JSON.parse(readFileSync(join(import.meta.dirname, 'recorded', `${name}.json`), 'utf8')),
  )
const deleted = recorded('a-pod-deleted')
const lost = recorded('a-volume-lost')

const scenario = (id: string, ...faults: FaultName[]): ScenarioInfo => ({
  id,
  file: '',
  title: `title of ${id}`,
  options: { tags: [], faults },
})
const idOf = ({ results }: RunSummary): string => results[0]?.id ?? ''
const KNOWN = [
  scenario(idOf(deleted), 'delete-pod'),
  scenario('cassandra/failover/others', 'delete-pod'),
  scenario('cassandra/failover/placement'),
  scenario(idOf(lost), 'pause-process', 'delete-pod'),
  scenario('mysql/tutorial/replica', 'delete-pod'),
  scenario('elsewhere/a/b', 'reboot-instance'),
]
const SETUPS = [
  { name: 'cassandra', images: ['gcr.io/google-samples/cassandra:v11'] },
  { name: 'mysql', images: ['mysql:5.7'] },
]
const page = (runs: readonly RunSummary[]): string[] => whichSetup(runs, KNOWN, SETUPS).split('\n')
const rowsOf = (lines: readonly string[]): string[] =>
  lines.filter((line) => line.startsWith('| `'))

test('a row for each scenario that passed, with the run that measured it', () => {
  const lines = page([lost, deleted])
  expect(rowsOf(lines)).toEqual([
    `| \`delete-pod\` | cassandra | title of ${idOf(deleted)} | 135 ms | 0 of 3,239 | 1 |`,
    `| \`pause-process + delete-pod\` | mysql | title of ${idOf(lost)} | 12 s | 301 of 1,051 (5.2 s) | 2 |`,
  ])
  expect(lines).toContain('Not measured: `cassandra/failover/others`, `mysql/tutorial/replica`')
})

test('runs are told with their date, machine, seed, timers and versions', () => {
  const machine = { cores: 2, memoryGib: 24, system: 'Linux 6.18', load: 7.5 }
  const lines = page([{ ...deleted, machine }, lost])
  expect(lines).toContain(
    '1. 20261121-102102-6xzw: 2026-11-21, on lab with Kubernetes v1.36.3, timers of EKS; 2 cores, ' +
      '24 GiB, Linux 6.18, load average 7.5; seed `qjrunbg4`',
  )
  expect(lines.find((line) => line.startsWith('2. '))).toMatch(
    /short timers; machine not recorded; seed `hxk7yxnj`/,
  )
  expect(lines.find((line) => line.startsWith('- **cassandra**'))).toContain('3.11.19')
  expect(lines.find((line) => line.startsWith('- **mysql**'))).toContain('MySQL 8.0.33')
})

const changed = (run: RunSummary, change: Partial<RunSummary['results'][number]>): RunSummary => ({
  ...run,
  results: run.results.map((result) => ({ ...result, ...change })),
})

test.each<[string, RunSummary]>([
  ['that did not pass', changed(deleted, { outcome: 'unknown' })],
  ['with a planted defect', { ...deleted, sabotage: 'acknowledged-id-dropped' }],
  ['that broke nothing', changed(deleted, { numbers: [] })],
])('a run %s measures nothing', (_, run) => {
  expect(rowsOf(page([run]))).toEqual([])
})

test('a run with the timers of EKS counts before a newer one without, and else the newest', () => {
  const short = { ...deleted.target, differences: lost.target.differences }
  const newer = { ...deleted, runId: 'newer', startedAt: '2026-11-22T00:00:00Z' }
  const told = (...runs: RunSummary[]) => page(runs).filter((line) => /^\d\. /.test(line))
  expect(told(deleted, { ...newer, target: short })).toEqual([expect.stringContaining('6xzw')])
  expect(told(newer, deleted)).toEqual([expect.stringContaining('newer')])
})

const notBack = (zone: ZoneService): ZoneService => {
  const { rtoMs, ...rest } = zone
  return { ...rest, firstFailureMs: rtoMs ?? 0 }
}

test('zones that were not served again, and scenarios without clients, are told', () => {
  const numbers = deleted.results[0]?.numbers ?? []
  const stuck = numbers.map((one) => ({
    ...one,
    zones: one.zones.map((zone, i) => (i === 0 ? notBack(zone) : zone)),
  }))
  expect(rowsOf(page([changed(deleted, { numbers: stuck })]))[0]).toContain(
    '| not served again in us-east-1a | 0 of 3,239 |',
  )
  const alone = numbers.map(({ startedAtMs }) => ({ startedAtMs, phases: [], zones: [] }))
  expect(rowsOf(page([changed(deleted, { numbers: alone })]))[0]).toContain('| – | – |')
})

test('if a zone is lost, the clients of the other zones count', () => {
  const [first] = deleted.results[0]?.numbers ?? []
  if (first === undefined) throw new Error('The recorded run has no numbers.')
  const served = (zone: string, servedAgainMs: number): ZoneService => ({
    ...notBack({ zone, due: 9, ok: 8, fail: 1, info: 0, longestGapMs: 1, clockUncertaintyMs: 1 }),
    rtoMs: servedAgainMs,
    servedAgainMs,
  })
  const lanes = [{ subject: 'zone/a', fault: 'Cut its power.', states: [] }]
  const picture = { fromMs: 0, untilMs: 1, bucketMs: 1, clients: [], lanes, omitted: 0 }
  const heal = { phase: 'heal-begun', atMs: 30_000, deltaMs: 0, evidence: '' } as const
  const outage = (...zones: ZoneService[]) =>
    rowsOf(
      whichSetup(
        [changed(deleted, { numbers: [{ ...first, zones, picture, phases: [heal] }] })],
        [scenario(idOf(deleted), 'zone-outage')],
        SETUPS,
      ).split('\n'),
    )[0]
  expect(outage(served('a', 40_000), served('b', 7000))).toContain('| 7.0 s |')
  expect(outage(served('a', 40_000), served('b', 31_000))).toContain('| until the zone is back |')
})
