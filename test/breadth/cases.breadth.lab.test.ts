import { globSync, readFileSync } from 'node:fs'
import { cp } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { $ } from 'zx/core'
import type { ScenarioInfo } from '../../lib/base/model/scenario.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { CASES } from './cases.ts'
import { copyExamples } from './install.ts'
import { shownBy } from './shown-by.ts'

/** Reads the runs of a case, and keeps their folders in `reports/breadth/runs/`. */
async function runsIn(reports: string, folder: string) {
  const dirs = globSync('[0-9]*/run.json', { cwd: reports }).map((file) =>
    join(reports, dirname(file)),
  )
  return Promise.all(
    dirs.toSorted().map(async (dir) => {
      const { exitCode, results, leaks, undoErrors } = (await readRun(dir)).summary
      const { selected } = JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8'))
      const shown = selected.flatMap((declared: ScenarioInfo) =>
        results.flatMap((one) => (one.id === declared.id ? shownBy(one, declared, folder) : [])),
      )
      await cp(dir, join(INSTALL_ROOT, 'reports/breadth/runs', basename(dir)), { recursive: true })
      const cause = results.flatMap(({ zoneTest }) => zoneTest?.trial ?? []).at(-1)?.causes[0]?.id
      return { exitCode, left: [...leaks, ...undoErrors], shown, cause }
    }),
  )
}

for (const { name, minutes, folder = '', lines, exitCodes = [0], cause, shows } of CASES) {
  test(`case ${name}`, { timeout: (2 * minutes + 25) * 60_000 }, async ({ onTestFinished }) => {
    const cwd = join(await copyExamples(), folder)
    const env = {
      ZONEFALL_LAB: 'breadth',
      ZONEFALL_LAB_IMAGES: 'own',
      ...process.env,
      PATH: [dirname(await labKubectl()), dirname(process.execPath), process.env['PATH']].join(':'),
      KUBECONFIG: join(cwd, 'no-cluster'),
      SUITE: import.meta.dirname,
      // npx must never fetch a package of the same name.
      npm_config_yes: 'false',
    }
    const shell = $({ cwd, env, verbose: true, nothrow: true })
    onTestFinished(async () => void (await shell`npx zonefall lab down`))

    const typed = await shell`bash -eo pipefail -c ${lines.join('\n')}`
    const runs = await runsIn(join(cwd, 'reports'), folder)

    expect(runs).toMatchObject(
      exitCodes.map((exitCode) => ({ exitCode, left: [], ...(cause && { cause }) })),
    )
    expect(runs.flatMap(({ shown }) => shown)).toEqual(expect.arrayContaining([...shows]))
    expect(typed.exitCode).toBe(0)
  })
}
