import { globSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'

const FIXTURES = 'zones, database, cassandra, mysql, kubernetes, faults, expect, check'

/** A block without imports is a scenario, or a part of a scenario's body. */
function asModule(code: string): string {
  if (code.startsWith('import ')) return code
  const start = "import { scenario } from 'zonefall'\n"
  if (code.startsWith('scenario(')) return start + code
  return `${start}scenario('a', { title: 'a' }, async ({ ${FIXTURES} }) => {\n${code}})\n`
}

test('all TypeScript in the manual compiles', { timeout: 600_000 }, async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'zonefall-manual-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const files = globSync(['README.md', 'docs/**/*.md'], { cwd: INSTALL_ROOT }).flatMap((page) =>
    [...readFileSync(join(INSTALL_ROOT, page), 'utf8').matchAll(/^```ts\n(.*?)^```/gms)].map(
      ([, code = ''], index) => {
        const file = `${page.replaceAll('/', '-')}-${index + 1}.mts`
        writeFileSync(join(cwd, file), asModule(code))
        return file
      },
    ),
  )
  const own = join(INSTALL_ROOT, 'tsconfig.json')
  const compilerOptions = { noUnusedLocals: false, noUnusedParameters: false }
  // This file declares what the plugin adds to vitest's types.
  const declarations = join(INSTALL_ROOT, 'lib/cli/vitest/file-run.ts')
  const config = { extends: own, compilerOptions, include: [...files, declarations] }
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify(config))
  symlinkSync(join(INSTALL_ROOT, 'node_modules'), join(cwd, 'node_modules'))

  const run = $({ cwd, quiet: true, nothrow: true })
  const { exitCode, stdall } =
    await run`${process.execPath} node_modules/typescript/bin/tsc -p . --checkers 1`

  expect(files).toContain('docs-start-first-scenario.md-1.mts')
  expect({ exitCode, stdall }).toEqual({ exitCode: 0, stdall: '' })
})
