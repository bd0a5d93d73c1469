import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { INSTALL_ROOT, ownModule } from '../../lib/base/std/installation.ts'
import { needsTool } from '../../lib/base/std/testing/needs-tool.ts'

const PAGE = readFileSync(join(INSTALL_ROOT, 'docs/guides/helm-chart.md'), 'utf8')

test.runIf(needsTool('helm'))(
  'the chart gets the surveys of the page, before and after its fix',
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'zonefall-started-'))
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    cpSync(join(INSTALL_ROOT, 'examples/charts'), cwd, { recursive: true })
    const run = $({ cwd, quiet: true })
    const survey = (): Promise<string> =>
      run`${process.execPath} ${ownModule('lib/cli/main.ts')} survey -f ./payments`.text()
    const [before, after] = PAGE.match(/^\.\/payments: .*?(?=```)/gms) ?? []
    const [fix] = /(?<=^ {4})sed .*/m.exec(PAGE) ?? []

    expect(await survey()).toContain(before)
    await run`sh -c ${fix}`
    expect(await survey()).toContain(after)
  },
  180_000,
)
