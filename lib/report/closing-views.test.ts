import { expect, test } from 'vitest'
import { HOLD_EVIDENCE, type ScenarioResult } from '../base/model/scenario.ts'
import { closingViews } from './closing-views.ts'
import { faultNumbers } from './fault-numbers.ts'
import { toHtml } from './html.ts'
import { toReportJson } from './json.ts'
import { toMarkdown } from './markdown.ts'
import { summaryLines } from './terminal-lines.ts'
import { OUTAGE, STORY } from './testing/fault-story-sample.ts'
import { samplePassed } from './testing/sample.ts'
import type { ZoneOperations } from './zone-service.ts'
import { toJunitXml } from './junit.ts'

/** Five operations each second; none is answered from `fromS` to before `toS`. */
function clientsOf(zone: string, fromS: number, toS: number): ZoneOperations {
  const operations = Array.from({ length: 2000 }, (_, at) => {
    const dueMs = 96_000 + at * 200
    const outcome = dueMs >= fromS * 1000 && dueMs < toS * 1000 ? 'fail' : 'ok'
    return { kind: at % 2 ? 'read' : 'write', dueMs, doneMs: dueMs + 10, outcome } as const
  })
  return { zone, operations, clockUncertaintyMs: 1 }
}

const numbers = faultNumbers(
  OUTAGE.map((event) => ({ ...event, data: { ...event.data, fault: 'zone-outage' } })),
  { ...STORY, zones: [{ name: 'us-east-1a', nodes: [] }] },
  {
    zones: [clientsOf('us-east-1a', 103, 465), clientsOf('us-east-1b', 103, 110)],
    durability: { acknowledged: 4812, lost: 3 },
  },
)

const result = (id: string, rest: Partial<ScenarioResult>): ScenarioResult => ({
  id,
  file: 'db.scenario.ts',
  title: id,
  tags: [],
  outcome: 'pass',
  evidence: [],
  startedAtMs: 0,
  durationMs: 1,
  ...rest,
})
const outage = result('db/outage', { faults: ['zone-outage'], numbers })
const summary = {
  ...samplePassed,
  results: [
    result('db/placement', {}),
    outage,
    result('db/detach', { faults: ['detach-volume'], outcome: 'unknown' }),
    result('db/end', { faults: ['terminate-instance'], outcome: 'skipped', reason: 'needs <it>' }),
  ],
}

test('each declared fault has a row, and only the other zones count for its stop', () => {
  expect(closingViews(summary)).toMatchObject([
    {
      text: 'The run injected 1 of 3 faults. Downtime is that of the clients in the spared zones.',
      rows: [
        {
          cells: [
            'zone-outage',
            'us-east-1a',
            '5 min 32 s',
            '3 of 4,812',
            '7.0 s',
            '7.0 s',
            '6 min 11 s',
          ],
        },
        { cells: ['detach-volume', 'not injected', '-', '-', '-', '-', '-'] },
        { cells: ['terminate-instance', 'skipped', '-', '-', '-', '-', '-'] },
      ],
      findings: [
        { title: 'Until the pods were back' },
        { title: 'Skipped', items: [{ text: 'db/end needs <it>' }] },
      ],
    },
  ])
})

test('a custom fault has its own name in the table, and its released name in JSON', () => {
  const data = { fault: 'patch-object', customName: 'no-dns' }
  const events = OUTAGE.map((event) => ({ ...event, data: { ...event.data, ...data } }))
  const declared = { faults: ['patch-object'], customNames: ['no-dns', 'full-disk'] }
  const results = [
    result('db/dns', {
      ...declared,
      numbers: faultNumbers(events, { ...STORY, zones: [] }, undefined),
    }),
    result('db/disk', { ...declared, outcome: 'unknown' }),
  ]
  const [table] = closingViews({ ...summary, results })
  expect(table?.rows?.map(({ cells }) => cells[0])).toEqual(['no-dns', 'no-dns, full-disk'])
  expect(JSON.parse(toReportJson({ ...summary, results })).faultSummary).toMatchObject([
    { faults: ['patch-object'], customNames: ['no-dns'] },
    declared,
  ])
})

test('all reports have the table, and none says "survived"', () => {
  const terminal = summaryLines(summary, '', { color: false, columns: undefined }).join('\n')
  for (const text of [terminal, toMarkdown(summary), toHtml(summary, [])]) {
    expect(text).toMatch(/pods back after[^]*3 of 4,812[^]*db\/end needs/)
    expect(text).not.toContain('survived')
  }
  expect(JSON.parse(toReportJson(summary)).faultSummary[0]).toMatchObject({
    writes: { lost: 3, acknowledged: 4812 },
    writeDowntime: { badMs: 7000, recovered: true },
    longestStop: { badMs: 7000, recovered: true },
    wholeAfterMs: 371_000,
  })
})

test('rows with the same fault name their scenarios', () => {
  const [view] = closingViews({ ...summary, results: [outage, { ...outage, id: 'db/again' }] })
  expect(view?.rows.map(({ cells: [first] }) => first)).toEqual(['db/outage', 'db/again'])
})

test('a scenario is named once for a sentence that several of its faults have', () => {
  const item = { check: HOLD_EVIDENCE, verdict: 'true', summary: 'It was ignored.' } as const
  const [view] = closingViews({ ...summary, results: [{ ...outage, evidence: [item, item] }] })
  expect(view?.findings.at(-1)?.items).toEqual([{ text: 'db/outage: It was ignored.' }])
})

test.for([1, 13])('all reports of %i passes say that --hold had no effect', (length) => {
  const item = { check: HOLD_EVIDENCE, verdict: 'true', summary: 'It was ignored.' } as const
  const results = Array.from({ length }, () => ({ ...outage, evidence: [item] }))
  const run = { ...summary, results }
  const terminal = summaryLines(run, '', { color: false, columns: undefined }).join(' ')
  for (const report of [toMarkdown(run), toHtml(run, []), terminal])
    expect(report).toMatch(/hold has not prolonged.*db\/outage.*It was ignored/s)
})

test.for([1, 13])(
  'all reports of %i passes say how long the fault lasted, and name an untested risk',
  (length) => {
    const untestedRisks = [
      { id: 'probe-needs-others', severity: 'high', reason: 'It asks.', fix: '' },
    ] as const
    const run = {
      ...summary,
      results: Array.from({ length }, () => ({ ...outage, untestedRisks })),
    }
    const files = [toMarkdown(run), toHtml(run, []), toJunitXml(run)]
    for (const report of files) expect(report).toContain('zone-outage lasted 5 min 32 s')
    for (const report of [
      ...files,
      summaryLines(run, '', { color: false, columns: undefined }).join(' '),
    ])
      expect(report).toMatch(/not tested.*probe-needs-others/s)
  },
)

test('all reports list a goal that was met', () => {
  const measure = { of: 'b', what: 'p99', value: '5 ms', limit: 'at most 9 ms', holds: true }
  const item = { check: 'goals', verdict: 'true', summary: '', measures: [measure] } as const
  const run = { ...summary, results: [{ ...outage, evidence: [item] }] }
  for (const report of [toMarkdown(run), toHtml(run, [])])
    expect(report).toMatch(/two zones carry.*Goal met: p99: 5 ms.*safe again/s)
})
