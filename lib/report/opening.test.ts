import { expect, test } from 'vitest'
import { ended, summaryOf, tried } from '../../test/benches/zone-trials.ts'
import type { ScenarioResult } from '../base/model/scenario.ts'
import { faultNumbers } from './fault-numbers.ts'
import { toHtml } from './html.ts'
import { toJunitXml } from './junit.ts'
import { mapTable } from './map-table.ts'
import { toMarkdown } from './markdown.ts'
import { openingOf } from './opening.ts'
import { summaryLines } from './terminal-lines.ts'
import { redResult, redSummary, redTimeline } from './testing/red-night.ts'

const screenOf = (summary = redSummary) =>
  summaryLines(summary, '.', { color: false, columns: undefined }).join('\n')
const HEADLINE =
  'With us-east-1a without power, writes stopped for 35.7 s in us-east-1b and us-east-1c (limit: 10.0 s).'

test.for([
  ['the terminal', screenOf()],
  ['summary.md', toMarkdown(redSummary)],
  ['report.html', toHtml(redSummary, redTimeline)],
] as const)(
  '%s has the fault and its effect, the advice, the command and the figures, in this order',
  ([, text]) => {
    const places = [HEADLINE, 'Add a failover', '--seed', 'at most 10.0 s'].map((part) =>
      text.indexOf(part),
    )
    expect(places).not.toContain(-1)
    expect(places).toEqual(places.toSorted((a, b) => a - b))
  },
)

test('junit.xml has the fault and its effect, the figures, the advice and the command, in this order', () => {
  expect(toJunitXml(redSummary).split(HEADLINE).at(-1)).toMatch(
    /at most 10\.0 s.*Add a failover.*--seed/s,
  )
})

test('the terminal says each thing once', () => {
  for (const part of ['topped for 35.7 s', 'Add a failover', '--seed'])
    expect(screenOf().split(part)).toHaveLength(2)
  const doubt = {
    ...tried('outage-1', 'a', { survived: null, problems: ['A client was lost.'] }),
    reason: 'A client was lost.',
    hint: 'Look at it.',
  }
  expect(screenOf(summaryOf([doubt])).match(/A client was lost|Look at it/g)).toEqual([
    'A client was lost',
    'Look at it',
  ])
})

const failedAt = (atMs: number): Partial<ScenarioResult> => ({
  reason: 'Cassandra has 2 replicas.',
  evidence: [{ check: 'replicas', verdict: 'false', summary: 'Cassandra has 2 replicas.', atMs }],
})

test.for<[string, Partial<ScenarioResult>, string]>([
  ['before the fault', failedAt(9000), 'Cassandra has 2 replicas.'],
  ['during it', failedAt(30_000), 'With us-east-1a without power: Cassandra has 2 replicas.'],
  ['after it', failedAt(50_000), 'After us-east-1a was without power: Cassandra has 2 replicas.'],
  [
    'that a guard has stopped',
    { outcome: 'unknown', isStopped: true, reason: 'A neighbour is down.' },
    'A neighbour is down.',
  ],
  [
    'of an earlier release',
    { ...failedAt(30_000), numbers: [{ startedAtMs: 1, phases: [], zones: [] }] },
    'Cassandra has 2 replicas.',
  ],
])('the headline of a result %s', ([, change, headline]) => {
  expect(openingOf({ ...redResult, ...change }, redSummary).headline).toBe(headline)
})

test.for([
  ['zone-outage', 'zone/us-east-1a', 'us-east-1a frozen'],
  ['delete-pod', 'pod/db-2', 'pod db-2 in us-east-1b deleted'],
  ['power-cut', 'pod/db-2', 'the node of pod db-2 in us-east-1b without power'],
  [
    'zone-link-cut',
    'zone/us-east-1a, zone/us-east-1b',
    'us-east-1a and us-east-1b cut off from each other',
  ],
] as const)('the fault %s of %s names its zone', ([fault, subject, text]) => {
  const events = redTimeline.map((event) =>
    event.kind.startsWith('fault.') ? { ...event, subject, data: { fault } } : event,
  )
  const numbers = faultNumbers(events, {
    scenario: redResult.id,
    startedAtMs: 0,
    endedAtMs: 60_000,
    zones: redSummary.target.zones,
  })
  expect(openingOf({ ...redResult, numbers }, redSummary).headline).toMatch(`With ${text}, writes`)
})

test('the map has the roles before the fault, the lost zone, and no pod of zonefall', () => {
  expect(mapTable(redResult.numbers![0]!.map!).rows).toEqual([
    ['us-east-1a', 'db-0 (primary, voter), db-1 (voter), router (proxy)', 'lost'],
    ['us-east-1b', 'db-2 (voter)', 'db-2 (voter)'],
    ['us-east-1c', 'operator (operator)', 'operator (operator)'],
    ['no node', '-', 'router-2'],
  ])
  for (const text of [screenOf(), toMarkdown(redSummary)])
    expect(text).toMatch(/us-east-1a.*db-1 \(voter\).*lost/)
})

test("a scenario's card has its output and checks on the fault's axis, and links its operations", () => {
  const page = toHtml(redSummary, redTimeline)
  expect(page).toMatch(/console: &quot;.*25 s after the fault[^]*class="hurt"\s+x="166.7"/)
  expect(page).toMatch(/✘ clients are served during \(writes\).*49 s after the fault/)
  expect(page.match(/history\/[^"]*/g)).toEqual(['history/mysql-slo-writes/us-east-1b.ndjson'])
})

test('JUnit lists only the images that the run used', () => {
  const usedImages = redSummary.target.images.slice(0, 1)
  expect(toJunitXml({ ...redSummary, usedImages }).match(/"image [^"]*/g)).toEqual([
    `"image ${usedImages[0]?.name}`,
  ])
})

test('scenarios that never began are told once', () => {
  const results = ['a', 'b', 'c', 'd', 'e'].map((name) =>
    ended(name, 'unknown', 'It never began: SIGINT.'),
  )
  const summary = { ...redSummary, results: [redResult, ...results] }
  for (const text of [screenOf(summary), toMarkdown(summary)])
    expect(
      text.match(/never began.*\s*The same holds for \S+b, \S+c, \S+d and 1 more|never began/g),
    ).toEqual([expect.stringContaining('1 more')])
})

test('a fault that only the clean-up heals has its lost zone in the map, and its end in the picture', () => {
  const events = redTimeline
    .filter(({ kind }) => kind !== 'fault.healed')
    .map(({ subject, ...event }) =>
      event.kind.startsWith('heal.')
        ? { ...event, data: { ok: true } }
        : { ...event, subject: subject! },
    )
  const { zones } = redSummary.target
  const [fault] = faultNumbers(events, {
    scenario: redResult.id,
    startedAtMs: 0,
    endedAtMs: 60_000,
    zones,
  })
  expect(fault?.map).toEqual(redResult.numbers?.[0]?.map)
  expect(fault?.picture?.lanes[0]?.states.at(-1)).toEqual({ atMs: 31_000, state: 'ready' })
})
