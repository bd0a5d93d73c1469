import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { showRun } from '../../lib/cli/report.ts'
import { recordRun } from '../../lib/report/history/record-run.ts'
import { findRun, readRun } from '../../lib/report/read-run.ts'
import { pointLatestAt } from '../../lib/report/write.ts'
import { readRunFolders } from '../../lib/runner/run/run-folders.ts'

/** A copy of a released run, in which one file may be edited. */
function stored(state: string, name?: string, edit = (text: string): string | Buffer => text) {
  const out = mkdtempSync(join(tmpdir(), 'zonefall-unreadable-'))
  onTestFinished(() => rmSync(out, { recursive: true }))
  const dir = join(out, 'r')
  cpSync(join(import.meta.dirname, '../releases/released/00debaa2', state), dir, {
    recursive: true,
  })
  if (name) writeFileSync(join(dir, name), edit(readFileSync(join(dir, name), 'utf8')))
  const files = () =>
    readdirSync(dir, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => [entry.name, readFileSync(join(dir, entry.name), 'latin1')])
  const show = () => showRun({ reportsDir: out, stream: new PassThrough().resume() })
  return { out, dir, files, show }
}

const asOnWindows = (text: string) => `\uFEFF${text.replaceAll('\n', '\r\n')}`

test.for([
  ['finished', 'report.json'],
  ['killed', 'run.json'],
  ['killed', 'results.ndjson'],
  ['killed', 'journal.ndjson'],
  ['killed', 'timeline.ndjson'],
] as const)('a %s run is read the same with a BOM and CRLF in %s', async ([state, name]) => {
  const read = async ({ out, dir }: ReturnType<typeof stored>) => {
    const { runs, unreadable } = await readRunFolders(out)
    return [await readRun(dir), runs.map(({ file, due }) => [file, due]), unreadable]
  }
  expect(await read(stored(state, name, asOnWindows))).toEqual(await read(stored(state)))
})

test.for([
  ['finished', 0],
  ['killed', 1],
] as const)('a %s run is listed only if something is left to do', async ([state, count]) => {
  expect((await readRunFolders(stored(state).out)).runs).toHaveLength(count)
})

const DAMAGE = {
  'is cut off': (text: string) => text.slice(0, 100),
  'is empty': () => '',
  'is in UTF-16': (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
  'has a conflict': (text: string) => `<<<<<<< HEAD\n${text}`,
  'has another form': () => '{"id":1}\n',
  'is of a later version': (text: string) => text.replace(/"version": \d+/, '"version": 99'),
  'has lost the end of each intent': (text: string) => text.replaceAll(/"undo":.*/g, ''),
}

test.for([
  ['finished', 'report.json', 'is cut off'],
  ['finished', 'report.json', 'is empty'],
  ['finished', 'report.json', 'is in UTF-16'],
  ['finished', 'report.json', 'has another form'],
  ['finished', 'report.json', 'is of a later version'],
  ['killed', 'run.json', 'is cut off'],
  ['killed', 'results.ndjson', 'has a conflict'],
  ['killed', 'results.ndjson', 'has another form'],
  ['killed', 'journal.ndjson', 'is in UTF-16'],
  ['killed', 'journal.ndjson', 'has lost the end of each intent'],
  ['killed', 'timeline.ndjson', 'has a conflict'],
] as const)(
  'report refuses a %s run whose %s %s, and writes nothing',
  async ([state, name, how]) => {
    const { files, show } = stored(state, name, DAMAGE[how])
    const before = files()
    await expect(show()).rejects.toThrow(`${name} can't be read`)
    expect(files()).toEqual(before)
  },
)

test.for(['run.json', 'timeline.ndjson'])(
  'a history takes no run with a damaged %s',
  async (name) => {
    const { out, dir } = stored('finished', name, DAMAGE['has a conflict'])
    await expect(recordRun(dir, join(out, 'nights'))).rejects.toThrow(`${name} can't be read`)
    expect(readdirSync(out)).toEqual(['r'])
  },
)

test.for(['has a conflict', 'is in UTF-16', 'has lost the end of each intent'] as const)(
  'a run whose journal %s may have left changes',
  async (how) => {
    const { out } = stored('killed', 'journal.ndjson', DAMAGE[how])
    expect(await readRunFolders(out)).toMatchObject({ runs: [], unreadable: [{ run: 'r' }] })
  },
)

test('a file is no empty folder of runs', async () => {
  const file = join(stored('killed').dir, 'run.json')
  await expect(readRunFolders(file)).rejects.toThrow("can't be read")
  await expect(findRun(file)).rejects.toThrow("can't be read")
})

test('the reports of a killed run replace no file', async () => {
  const { dir, show } = stored('killed')
  writeFileSync(join(dir, 'summary.md'), 'my notes')
  await show()
  expect(readFileSync(join(dir, 'summary.md'), 'utf8')).toBe('my notes')
  expect(readdirSync(dir)).toContain('report.json')
})

test('the link to the latest run replaces no file', async () => {
  const { out, dir } = stored('finished')
  writeFileSync(join(out, 'latest'), 'mine')
  await expect(pointLatestAt(dir)).rejects.toThrow('is no link')
  expect(readFileSync(join(out, 'latest'), 'utf8')).toBe('mine')
})
