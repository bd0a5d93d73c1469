import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { collectScenarios } from '../runner/project/collect.ts'
import { INSTALL_ROOT } from '../base/std/installation.ts'
import { describedAs, scenarioPage } from './scenario-page.ts'

const scenarios = await collectScenarios()
const read = (file: string): Promise<string> => readFile(join(INSTALL_ROOT, file), 'utf8')

test('scenarios/README.md is up to date: npx zonefall list --markdown writes it', async () => {
  expect(await read('scenarios/README.md')).toBe(scenarioPage(scenarios))
})

test.for([...new Set(scenarios.map(({ file }) => file))])('%s says what it is', async (file) => {
  expect(describedAs(await read(file))).toMatch(/^\S.*\.$/)
})

test('only a comment right after the imports describes a file', () => {
  const imports = "import { scenario } from 'x'\nimport {\n  a,\n} from 'y'\n"
  expect(describedAs(`${imports}\n/**\n * One\n * two.\n */\nconst a = 1\n`)).toBe('One two.')
  expect(describedAs(`${imports}\n/** One. */\nscenario()\n`)).toBe('One.')
  expect(describedAs(`${imports}\nconst a = 1\n/** No. */\nconst b = 1\n`)).toBeUndefined()
})
