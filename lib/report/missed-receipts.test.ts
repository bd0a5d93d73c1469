import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { MissedReceipt } from '../base/model/missed-receipts.ts'
import { type ScenarioResult, STALENESS_EVIDENCE } from '../base/model/scenario.ts'
import { toHtml } from './html.ts'
import { toMarkdown } from './markdown.ts'
import { keepMissedReceipts } from './missed-receipts.ts'
import { summaryLines } from './terminal-lines.ts'
import { MARKUP, redResult, redSummary } from './testing/red-night.ts'

const FILE = 'history/mysql-slo-writes/lost-receipts.csv'
const lost = (id: number, more: Partial<MissedReceipt> = {}): MissedReceipt => ({
  fields: { id: `${id}`, 'a|b': `ref-${id}` },
  receipt: `{"id":${id}}`,
  acknowledgedAt: new Date(Date.UTC(2027, 0, 4, 13, 47, 7, id)).toISOString(),
  zone: 'us-east-1a',
  state: 'missing',
  ...more,
})
const found = { row: '{ id: 1 }', differences: 'ref is "b", not "a"' }
const RECEIPTS = [
  lost(0, { state: 'altered', found }),
  ...Array.from({ length: 300 }, (_, at) => lost(303 - at)),
  lost(1, { found }),
  lost(2, { state: 'reused' }),
  lost(3, { fields: { id: '=1+1', 'a|b': MARKUP } }),
]

async function keep() {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'zonefall-receipts-'))
  const missedReceipts = (await keepMissedReceipts(dir.path, redResult.id, RECEIPTS))!
  return { missedReceipts, csv: await readFile(join(dir.path, FILE), 'utf8') }
}

function reportsOf(change: Partial<ScenarioResult>) {
  const summary = { ...redSummary, results: [{ ...redResult, ...change }] }
  const terminal = summaryLines(summary, '/run', { color: false, columns: undefined }).join('\n')
  return { terminal, markdown: toMarkdown(summary), html: toHtml(summary, []) }
}

test('the file has every receipt, the lost ones first and by their time', async () => {
  const { missedReceipts, csv } = await keep()
  const lines = csv.trimEnd().split('\r\n')
  expect(missedReceipts).toMatchObject({ lost: 303, altered: 1, file: FILE, first: { length: 10 } })
  expect(lines).toHaveLength(305)
  expect(lines.slice(0, 2)).toEqual([
    '\uFEFF"id","a|b","acknowledged at","client zone","write state","row found","its differences","receipt as JSON"',
    '1,"ref-1","2027-01-04T13:47:07.001Z","us-east-1a","missing","{ id: 1 }","ref is ""b"", not ""a""","{""id"":1}"',
  ])
  expect(lines[3]).toMatch(/^"'=1\+1",/)
  expect(lines.at(-1)).toContain('"altered"')
})

test('a folder that cannot be written hides no loss', async () => {
  const kept = await keepMissedReceipts(import.meta.filename, 'a', RECEIPTS)
  expect([kept?.lost, kept?.file]).toEqual([303, undefined])
})

test.for(['fail', 'pass'] as const)('each report of a %s has the table', async (outcome) => {
  const { missedReceipts } = await keep()
  const { terminal, markdown, html } = reportsOf({ outcome, missedReceipts })
  expect(terminal).toMatch(
    /The first 10 of 303 lost and 1 altered writes:\n +acknowledged \(UTC\) +zone +id +a\|b/,
  )
  expect(terminal).toMatch(/13:47:07\.001 +us-east-1a +1 +ref-1 +another row: ref is "b", not "a"/)
  expect(terminal).toContain(`/run/${FILE}`)
  expect(markdown).toContain(String.raw`| acknowledged (UTC) | zone | id | a\|b | what find saw |`)
  expect(markdown).toContain(
    '| 13:47:07.002 | us-east-1a | 2 | ref-2 | a later write got this receipt |',
  )
  expect(html).toContain(`<a href="./${FILE}">`)
  expect(html.indexOf('ref-1')).toBeLessThan(html.indexOf('<h2>Scenarios'))
  expect(html).not.toContain(MARKUP)
})

test('the report of a failure has the table right after the six answers', async () => {
  const { missedReceipts } = await keep()
  for (const text of Object.values(reportsOf({ missedReceipts })))
    expect(text).toMatch(/Add a failover.*ref-9.*at most 10\.0 s/s)
})

test.for([
  [10, true],
  [0, false],
] as const)('each report of a pass with %i stale reads tells their age: %s', ([behind, isTold]) => {
  const servers = [
    { server: 'db-0', reads: 900, behind: 0, atLeastMs: { max: 0 } },
    { server: 'db-1', reads: 300, behind, atLeastMs: { max: behind * 4200 } },
  ]
  const evidence = [
    { check: STALENESS_EVIDENCE, verdict: 'true', summary: '', data: { servers } },
  ] as const
  const sentence =
    'of 1,200 reads missed an acknowledged write. The oldest such write was 42 s old, and db-1'
  for (const text of Object.values(reportsOf({ outcome: 'pass', evidence })))
    expect(text.includes(sentence)).toBe(isTold)
})

test('a limit that was broken before the fault is not put down to it', () => {
  const evidence = redResult.evidence.map((one) =>
    Object.assign({}, one, {
      measures: one.measures?.map((all) => Object.assign({}, all, { phase: 'before' })),
    }),
  )
  expect(reportsOf({}).terminal).toContain('writes: With ')
  expect(reportsOf({ evidence }).terminal).toContain('writes: Writes stopped')
})
