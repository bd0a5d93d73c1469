import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { selectScenarios } from '../../lib/runner/project/select.ts'
import { chooseAsked } from '../../lib/runner/plan/choose-scenarios.ts'
import { currentId } from '../../lib/base/model/aliases.ts'
import { compareRuns } from '../../lib/report/compare.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { RELEASED, releasedLines } from './surface.ts'
import { declared, labCommands } from './surface/declared.ts'
import { exportsOfPackage } from './surface/exports.ts'
import { needsCluster, printedOffline } from './surface/printed.ts'
import { possibleRisksOf, rulesOf } from './surface/rule-ids.ts'

/**
 * What was released keeps working. record-release.ts wrote the list, and it may only grow: if this
 * test fails, add an alias to lib/base/model/aliases.ts. The compiler holds the fixtures and the fields
 * of exported types, in fixtures/testing/released.ts.
 */

/** Lines that were wrong results. GitHub ignores suppressions, so an accepted risk is no result in SARIF. */
const CORRECTED = new Set([
  'sarif .runs[].results[].suppressions[].justification',
  'sarif .runs[].results[].suppressions[].kind',
])

const released = releasedLines()
const ids = released.flatMap((line) => /^scenario (.+)/.exec(line)?.[1] ?? [])
const known = await collectScenarios()
const tempDir = () => mkdtempDisposable(join(tmpdir(), 'zonefall-released-'))

test('every released scenario id selects one scenario, and is compared with it', async () => {
  const { summary } = await readRun(join(RELEASED, '114ed1a/finished'))
  const runOf = (runId: string, id = '') => ({
    ...summary,
    runId,
    results: summary.results.slice(0, 1).map((result) => ({ ...result, id })),
  })
  expect(ids.length).toBeGreaterThan(58)
  for (const id of ids) {
    const selected = selectScenarios(known, { filters: [id], tier: 'full', tags: [] })
    const { compared, notes } = compareRuns(runOf('old', id), runOf('new', selected[0]?.id))
    expect([id, selected.length, compared, notes]).toEqual([id, 1, 1, []])
  }
})

test('every released title chooses its scenario with --title', () => {
  const titled = released
    .map((line) => /^title (\S+) (.+)/.exec(line))
    .filter((one) => one !== null)
  expect(titled.length).toBeGreaterThan(276)
  const lost = titled.filter(([, id = '', text = '']) => {
    const title = new RegExp(`^${RegExp.escape(text)}$`)
    try {
      return chooseAsked(known, { filters: [currentId(id)], title }).selected.length !== 1
    } catch {
      return true
    }
  })
  expect(lost.map(([line]) => line)).toEqual([])
})

test('scenario(title, options, body) keeps its id, with a note', async () => {
  await using root = await tempDir()
  await mkdir(join(root.path, 'scenarios/db'), { recursive: true })
  await writeFile(
    join(root.path, 'scenarios/db/old.scenario.ts'),
    `import { scenario } from ${JSON.stringify(join(INSTALL_ROOT, 'fixtures/index.ts'))}
    scenario('A pod waits, and returns', { tags: [] }, async () => {})`,
  )
  using stderr = vi.spyOn(console, 'error').mockReturnValue()
  expect(await collectScenarios(root.path)).toMatchObject([
    { id: 'db/old/a-pod-waits-and-returns', title: 'A pod waits, and returns' },
  ])
  expect(stderr).toHaveBeenCalledWith(expect.stringMatching(/has no title.*is deprecated/))
})

test('every other released line is still there', { timeout: 600_000 }, async () => {
  const today = new Set([
    ...(await declared(INSTALL_ROOT)),
    ...(await labCommands(INSTALL_ROOT)),
    ...exportsOfPackage(INSTALL_ROOT),
    ...rulesOf(INSTALL_ROOT),
    ...possibleRisksOf(INSTALL_ROOT),
    ...(await printedOffline(INSTALL_ROOT, join(RELEASED, 'cc91d556'))),
  ])
  const due = released.filter((line) => !/^(scenario|title) /.test(line) && !needsCluster(line))
  expect(due.filter((line) => !today.has(line) && !CORRECTED.has(line))).toEqual([])
})
