import { mkdtemp } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from 'vitest'
import { $ } from 'zx'
import type { ScenarioResult } from '../../lib/base/model/scenario.ts'
import { ownModule } from '../../lib/base/std/installation.ts'
import { readRun } from '../../lib/report/read-run.ts'

/** Runs scenarios of this folder, and returns their results by name. The run's folder stays for its logs. */
export async function runProject(args: readonly string[]): Promise<Record<string, ScenarioResult>> {
  const out = await mkdtemp(join(tmpdir(), 'zonefall-under-load-'))
  const env = { ...process.env, ZONEFALL_LAB_IMAGES: 'own' }
  const shell = $({ cwd: import.meta.dirname, env, verbose: true, nothrow: true })
  await shell`exec ${process.execPath} ${ownModule('lib/cli/main.ts')} run ${args} --out ${out}`
  const { results, undoErrors, leaks } = (await readRun(join(out, 'latest'))).summary
  expect([...undoErrors, ...leaks]).toEqual([])
  return Object.fromEntries(results.map((result) => [result.id.split('/').at(-1), result]))
}
