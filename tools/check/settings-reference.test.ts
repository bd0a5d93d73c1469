import { runInNewContext } from 'node:vm'
import { expect, test } from 'vitest'
import { isRecord } from '../../lib/base/std/fields.ts'
import { settingsSchema } from '../../lib/runner/config/settings.ts'
import { configTemplate } from '../../lib/runner/config/template.ts'
import { settingsTree } from './settings-reference.ts'

/** The settings that `init --print` shows, with every example turned on. */
function examples(): unknown {
  const [, body = ''] = configTemplate().split('export default defineConfig')
  const code = body.replaceAll(/^( *)\/\/ (?= *([a-z]\w*: [[{'\d].*,|[a-z]\w*: \{|\},)$)/gm, '$1')
  return structuredClone(runInNewContext(code.replace('ID-OF-THE-RISK', 'a-risk')))
}

function valuesAt(value: unknown, [step, ...rest]: readonly string[]): unknown[] {
  if (step === undefined) return value === undefined ? [] : [value]
  if (!isRecord(value)) return []
  const inner = step === 'NAME' ? Object.values(value) : [value[step.replace('[]', '')]]
  return (step.endsWith('[]') ? inner.flat() : inner).flatMap((one) => valuesAt(one, rest))
}

function pathsOf(settings: ReturnType<typeof settingsTree>): string[] {
  return settings.flatMap(({ path, below }) => [path].concat(pathsOf(below)))
}

test('init --print has a valid example of every setting', () => {
  const shown = examples()
  const paths = pathsOf(settingsTree())
  expect(paths).toContain('databases.NAME.application.headers.NAME.key')
  expect(paths.filter((path) => valuesAt(shown, path.split('.')).length === 0)).toEqual([])
  expect(settingsSchema.safeParse(shown).error?.issues).toBeUndefined()
})
