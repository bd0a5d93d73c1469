import { globSync } from 'node:fs'
import { cp, mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { z } from 'zod'
import { $ } from 'zx'
import { parseManifests } from '../../lib/cluster/manifests/manifests.ts'
import { journalEntrySchema } from '../../lib/base/model/journal.ts'
import { DOWNTIME_METHOD, scenarioResultSchema } from '../../lib/base/model/scenario.ts'
import { summarySchema } from '../../lib/base/model/summary.ts'
import { timelineEventSchema } from '../../lib/base/model/timeline.ts'
import { readConsent } from '../../lib/runner/preflight/consent.ts'
import { compareRuns } from '../../lib/report/compare.ts'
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
import { idOfLabel } from '../../lib/base/model/older-formats/history.ts'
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
    const then: { results: Record<string, unknown>[] } = JSON.parse(
      await readFile(join(dir, 'report.json'), 'utf8'),
    )
    const results = then.results.map(({ claim, ...one }) => Object.assign({ title: claim }, one))
    const { summary } = await readRun(dir)
    expect(JSON.parse(toReportJson(summary))).toMatchObject({ ...then, results, version: 2 })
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
  // Those releases destroyed a volume under these two names.
  const losesVolumes = ['pause-process', 'delete-pod'].every((one) =>
    linesOf('faults').includes(one),
  )
  const allowed = 'faults' in consent ? consent.faults : []
  expect(allowed.includes('lose-volume')).toBe(losesVolumes)
  const faults = allowed.filter((fault) => fault !== 'lose-volume')
  expect({ databases: [], ...consent, faults }).toMatchObject({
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

test("a sample's oldest id is compared with today's", async () => {
  const { summary } = await readRun(join(unpacked.path, '114ed1a/finished'))
  const runOf = (runId: string, id: string) => ({
    ...summary,
    runId,
    results: [{ ...summary.results[0]!, id }],
  })
  const then = 'cassandra/machines/a-machine-that-is-rebooted-brings-its-node-back-with-all-rows'
  expect(compareRuns(runOf('old', then), runOf('new', 'cassandra/machines/reboot'))).toMatchObject({
    compared: 1,
    notes: [],
  })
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

const lineSchema = z.looseObject({
  subject: z.string(),
  figures: z.array(
    z.looseObject({ id: z.string().optional(), what: z.string(), value: z.number() }),
  ),
})
const archived = stored('*/*.tar.gz').map((archive) => archive.replace('.tar.gz', ''))

/** The history of an archived run, and what it says about a later night of today's release. */
async function historyOf(run: string) {
  const dir = join(unpacked.path, run)
  const path = join(dirname(dir), historyFileOf(basename(dir)))
  const { summary } = await readRun(dir)
  const bases = await readBasis(dir, summary)
  const history = await addToHistory(path, [])
  const lines = linesIn(path).map((line) => lineSchema.parse(line))
  /** The subjects of a night whose report is the archived one with these changes. */
  const later = (change: (key: string, value: unknown) => unknown) => {
    const changed = summarySchema.parse(JSON.parse(JSON.stringify(summary), change))
    const results = changed.results.map((one) => ({ ...one, downtimeMethod: DOWNTIME_METHOD }))
    const night = { ...changed, results, runId: 'later', startedAt: '2100-01-01T00:00:00.000Z' }
    return trendOf(entriesOf(night, bases), history.entries).subjects
  }
  return { history, lines, later }
}

test.for(archived)('the history of %s opens whole', async (run) => {
  const { history, lines } = await historyOf(run)
  const migrated = lines.map(({ history: _format, basis, figures, ...line }) => ({
    ...line,
    basis: {
      target: 'lab',
      ...(String(basis).includes('timers short') && { hasShortTimers: true }),
    },
    // What 0.8.0 has stored as the wait of a catch-up was not proven to be one.
    figures: figures.map((one) => (one.id?.includes('/catch-up') ? { ...one, waitedMs: 0 } : one)),
  }))
  expect(migrated.flatMap(({ figures }) => figures).length).toBeGreaterThanOrEqual(5)
  expect(history).toMatchObject({ entries: migrated, damaged: [] })
})

test.for(archived)('after %s, the same results are no worse', async (run) => {
  const { later } = await historyOf(run)
  const subjects = later((_key, value) => value)
  expect(subjects.length).toBeGreaterThan(0)
  expect(subjects.flatMap(({ worse, news }) => [...worse, ...news])).toEqual([])
})

/** Makes the fields of a report from which the releases took their figures far worse. */
function farWorse(key: string, value: unknown): unknown {
  if (typeof value !== 'number') return value
  if (key === 'lost') return 10 * value + 500
  return ['badMs', 'databaseMs', 'ms'].includes(key) ? 10 * value + 600_000 : value
}

/** The clients' load has changed since each release, so downtimes start anew. Losses go on. */
test.for(archived)('each figure in the history of %s counts in a far worse night', async (run) => {
  const { lines, later } = await historyOf(run)
  const subjects = later(farWorse)
  const released = lines.flatMap(({ subject, figures }) =>
    figures.map(({ id, what }) => ({ subject, id: id ?? idOfLabel(what) })),
  )
  for (const { subject, id } of released) {
    // The markers measure another time, under another id.
    if (id.endsWith('/catch-up-from-effect')) continue
    const { series = [], unjudged = [] } = subjects.find((one) => one.subject === subject) ?? {}
    const own = series.find(({ now }) => now.id === id)
    const startsAnew = !id.endsWith('/lost')
    const isTold = unjudged.some((text) => text.startsWith(`${own?.now.what} `))
    expect({ id, isWorse: own?.isWorse, isTold }).toEqual({
      id,
      isWorse: !startsAnew,
      isTold: startsAnew,
    })
  }
})

test.for(archived)('a worse verdict than in the history of %s counts', async (run) => {
  const { history, later } = await historyOf(run)
  const subjects = later((key, value) => (key === 'outcome' ? 'fail' : value))
  const failed = history.entries.filter(({ outcome }) => outcome === 'fail')
  for (const { subject, nights, worse } of subjects) {
    expect(nights).toHaveLength(2)
    expect(worse).toHaveLength(failed.some((one) => one.subject === subject) ? 0 : 1)
  }
})
