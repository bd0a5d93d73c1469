import { join } from 'node:path'
import { expect, test } from 'vitest'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { selectScenarios } from '../../lib/runner/project/select.ts'
import { chooseAsked } from '../../lib/runner/plan/choose-scenarios.ts'
import { RELEASED, releasedLines } from './surface.ts'
import { declared, labCommands } from './surface/declared.ts'
import { exportsOfPackage } from './surface/exports.ts'
import { needsCluster, printedOffline } from './surface/printed.ts'
import { possibleRisksOf, rulesOf } from './surface/rule-ids.ts'

/**
 * What the last release offers keeps working. record-release.ts wrote the list. The compiler holds the
 * fixtures and the fields of exported types, in fixtures/testing/released.ts.
 */

/** Lines that were wrong results. GitHub ignores suppressions, so an accepted risk is no result in SARIF. */
const CORRECTED = new Set([
  'sarif .runs[].results[].suppressions[].justification',
  'sarif .runs[].results[].suppressions[].kind',
])

const released = releasedLines()
const ids = released.flatMap((line) => /^scenario (.+)/.exec(line)?.[1] ?? [])
const known = await collectScenarios()

test('every released scenario id selects its scenario', () => {
  expect(ids.length).toBeGreaterThan(58)
  for (const id of ids) {
    expect(selectScenarios(known, { filters: [id], tier: 'full', tags: [] })).toMatchObject([
      { id },
    ])
  }
})

test('every released title chooses its scenario with --title', () => {
  const titled = released
    .map((line) => /^title (\S+) (.+)/.exec(line))
    .filter((one) => one !== null)
  expect(titled.length).toBeGreaterThanOrEqual(ids.length)
  const lost = titled.filter(([, id = '', text = '']) => {
    const title = new RegExp(`^${RegExp.escape(text)}$`)
    try {
      return chooseAsked(known, { filters: [id], title }).selected.length !== 1
    } catch {
      return true
    }
  })
  expect(lost.map(([line]) => line)).toEqual([])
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
