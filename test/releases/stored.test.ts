import { globSync } from 'node:fs'
import { cp, mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { z } from 'zod'
import { $ } from 'zx'
import { parseManifests } from '../../lib/cluster/manifests/manifests.ts'
import { journalEntrySchema } from '../../lib/base/model/journal.ts'
import { scenarioResultSchema } from '../../lib/base/model/scenario.ts'
import { timelineEventSchema } from '../../lib/base/model/timeline.ts'
import { readConsent } from '../../lib/runner/preflight/consent.ts'
import { toHtml } from '../../lib/report/html.ts'
import { toReportJson } from '../../lib/report/json.ts'
import { toJunitXml } from '../../lib/report/junit.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { readTimeline } from '../../lib/report/records.ts'
import { readRunFile } from '../../lib/runner/run/run.ts'
import { readNdjson } from '../../lib/base/std/ndjson.ts'
import { historyFileOf, RELEASED } from './surface.ts'
import { readHistory } from '../../lib/traffic/agent/remote/history-file.ts'
import { readBasis } from '../../lib/report/history/basis.ts'
import { addToHistory, entriesOf } from '../../lib/report/history/history-file.ts'
import { trendOf } from '../../lib/report/history/trend.ts'
import { namesIn } from '../../lib/runner/preflight/consent-lists.ts'

/** What a release has stored opens whole. */

const unpacked = await mkdtempDisposable(join(tmpdir(), 'zonefall-stored-'))
afterAll(() => unpacked.remove())
await cp(RELEASED, unpacked.path, { recursive: true })
for (const archive of globSync(join(unpacked.path, '*/*.tar.gz'))) {
  await $`tar -xzf ${archive} -C ${dirname(archive)}`
}

const linesIn = (path: string) => readNdjson(path, (line) => z.looseObject({}).parse(line)).records
const stored = (pattern: string) => globSync(pattern, { cwd: unpacked.path }).toSorted()
const runsWith = (file: string) => stored(`*/*/${file}`).map((path) => dirname(path))

test.for(runsWith('report.json'))(
  'the run %s is reported with all its fields and values',
  async (run) => {
    const dir = join(unpacked.path, run)
    const then: object = JSON.parse(await readFile(join(dir, 'report.json'), 'utf8'))
    const { summary } = await readRun(dir)
    expect(JSON.parse(toReportJson(summary))).toMatchObject({ ...then, version: 2 })
    const page = toHtml(summary, readTimeline(join(dir, 'timeline.ndjson')))
    for (const { id } of summary.results) {
      expect(page).toContain(id)
      expect(toJunitXml(summary)).toContain(id)
    }
  },
)

test.for(runsWith('run.json'))(
  'each line of the run %s is read with all its fields',
  async (run) => {
    const dir = join(unpacked.path, run)
    await expect(readRunFile(dir)).resolves.toHaveProperty('runId')
    const schemas = {
      results: scenarioResultSchema,
      journal: journalEntrySchema,
      timeline: timelineEventSchema,
    }
    for (const [name, schema] of Object.entries(schemas)) {
      const records = linesIn(join(dir, `${name}.ndjson`))
      expect(records.length).toBeGreaterThan(0)
      for (const { claim, ...line } of records) {
        const now = claim === undefined ? line : { ...line, title: claim }
        expect(schema.parse(claim === undefined ? line : { ...line, claim })).toMatchObject(now)
      }
    }
  },
)

test.for(stored('*/consent*.yaml'))('%s allows what it names, and no more', async (file) => {
  const objects = parseManifests(await readFile(join(unpacked.path, file), 'utf8'), file)
  const { data } = z
    .object({ data: z.record(z.string(), z.string()) })
    .parse(objects.at(-1)?.object)
  const linesOf = (key: string) => (data[key] ?? '').split('\n').filter(Boolean)
  const consent = readConsent({ data }, data['clusterUid'] ?? '', 'test')
  expect(linesOf('faults')).toContain('zone-outage')
  expect({ databases: [], ...consent }).toMatchObject({
    nodeGroups: linesOf('nodeGroups'),
    faults: linesOf('faults'),
    databases: linesOf('databases'),
    namespaces: [],
    eraseDisksOf: [],
  })
  expect(namesIn(data, 'switchover')).toEqual(linesOf('switchover'))
  expect(namesIn(data, 'acceptedLosses')).toEqual([])
})

test('a stored trial keeps its answer, and the turns after it get a kind of skip', async () => {
  const { summary } = await readRun(join(unpacked.path, 'cc91d556/trials'))
  expect(summary.zoneLoss).toMatchObject([{ survives: false, rows: [{ loss: { lost: 620 } }] }])
  const kinds = summary.results.map(({ skip }) => skip?.kind)
  expect(kinds).toEqual([undefined, 'earlier-failure', 'earlier-failure', 'earlier-failure'])
})

test("the clients' histories are read with all their operations", async () => {
  const files = stored('*/*/history/**/*.ndjson').map((file) => join(unpacked.path, file))
  expect(files.length).toBeGreaterThanOrEqual(3)
  const found: unknown = expect.any(Array)
  for (const file of files) {
    const then = linesIn(file).map(({ foundDelta, ...line }) =>
      foundDelta === undefined ? line : { ...line, found },
    )
    expect(await readHistory(file)).toMatchObject(then)
  }
})

/** The history of an archived run, and that run again as if today's code had made it on a later night. */
async function nightsOf(run: string) {
  const dir = join(unpacked.path, run)
  const path = join(dirname(dir), historyFileOf(basename(dir)))
  const { summary } = await readRun(dir)
  const later = { ...summary, runId: 'later', startedAt: '2100-01-01T00:00:00.000Z' }
  const tonight = entriesOf(later, await readBasis(dir, summary))
  return { path, history: await addToHistory(path, []), tonight }
}

test.for(stored('*/*.tar.gz').map((archive) => archive.replace('.tar.gz', '')))(
  'the history of %s opens whole, and a later run is compared with each figure',
  async (run) => {
    const { path, history, tonight } = await nightsOf(run)
    expect(history).toMatchObject({ entries: linesIn(path), damaged: [] })

    const series = trendOf(tonight, history.entries).subjects.flatMap((subject) => subject.series)
    expect(series.length).toBeGreaterThan(0)
    expect(series.map(({ values }) => values)).toEqual(
      series.map(({ now }) => [now.value, now.value]),
    )
  },
)

test.for(stored('*/under-load'))(
  'each figure in the history of %s still counts, so a worse night fails the gate',
  async (run) => {
    const { history, tonight } = await nightsOf(run)
    const released = history.entries.flatMap(({ figures }) => figures)
    expect(released.filter(({ wasHeld }) => wasHeld).length).toBeGreaterThan(5)
    const worse = tonight.map((entry) => ({
      ...entry,
      figures: entry.figures.map((figure) => ({
        ...figure,
        value: figure.value + 600_000,
        ...(figure.ownMs !== undefined && { ownMs: figure.ownMs + 600_000 }),
      })),
    }))
    const worseIn = (night: typeof tonight): string[] =>
      trendOf(night, history.entries).subjects.flatMap((subject) => subject.worse)
    expect(worseIn(tonight)).toEqual([])
    expect(worseIn(worse)).toHaveLength(released.length)
  },
)
