// The tests here are scenarios, which have ids as titles and check by other means.
/* oxlint-disable vitest/valid-title, vitest/expect-expect, import/no-default-export -- vitest wants one */
import { flushCompileCache } from 'node:module'
import { afterAll, test, TestRunner } from 'vitest'
import { addSetups, setBuiltInDatabases } from '../discovery/recognition/known-databases.ts'
import { cacheManifests } from '../runner/project/manifests.ts'
import { loadDefinitions } from '../runner/project/project.ts'
import { pathForVitest } from '../runner/project/scenario-files.ts'
import { type DeclaredScenario, importScenarios } from '../runner/project/collect.ts'
import { readRunFile } from '../runner/run/run.ts'
import { BUILT_IN_DATABASES } from '../databases/built-in.ts'

/** Makes a test of each scenario that the run has chosen from a file. */
export default class ScenarioRunner extends TestRunner {
  override async importFile(path: string, source: 'collect' | 'setup'): Promise<unknown> {
    if (source === 'setup') return super.importFile(path, source)
    setBuiltInDatabases(BUILT_IN_DATABASES)
    return importChosen(path, process.env['ZONEFALL_RUN_DIR'] ?? '')
  }
}

async function importChosen(path: string, dir: string): Promise<void> {
  const { selected, options } = await readRunFile(dir)
  const root = process.cwd()
  const chosen = selected.find(({ file }) => pathForVitest(root, file, dir) === path)
  if (!chosen) throw new Error(`${path} has no scenario of this run.`)
  await loadDefinitions(options.definitionsFile)
  addSetups(options.databases)
  cacheManifests()
  let last: DeclaredScenario | undefined
  await importScenarios(root, chosen.file, (scenario) => {
    const planned = selected.find(({ id }) => id === scenario.info.id)
    if (!planned) return
    // The run was checked without the faults of a scenario that its plan skips.
    const { skip: why } = planned.options
    const { run, info: own } = scenario
    const info = why === undefined ? own : { ...own, options: { ...own.options, skip: why } }
    test(info.id, ({ skip }) => run(info, (reason) => skip(reason)))
    last = scenario
  })
  afterAll(async () => {
    await last?.endFile(last.info.file)
    // vitest ends its workers by a signal, and then Node saves nothing of what it has compiled.
    flushCompileCache()
  })
}
