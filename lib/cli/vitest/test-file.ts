import { basename } from 'node:path'
import { type ScenarioInfo } from '../../base/model/scenario.ts'
import { ownModule } from '../../base/std/installation.ts'
import { firstTurns, LAB_ZONES } from '../../runner/project/zone-turns.ts'
import { callZonefall } from './processes.ts'
import { lacksFlag } from '../../runner/plan/read-filters.ts'

/** They replace vitest's flags and settings. A scenario has a time limit of its own, and no second try. */
const TEST_OPTIONS = { timeout: 0, retry: 0, repeats: 0, concurrent: false }

/**
 * Returns a hook that gives vitest, in place of a scenario file, a file with a plain `test()` on the
 * line of each scenario. An editor finds tests by parsing, and knows no `scenario()`.
 */
export function testFileFor(root: string): (path: string) => Promise<string> | undefined {
  // An editor asks for all files at once, and each listing is a process.
  let last: Promise<unknown> = Promise.resolve()
  return (path) => {
    if (!/\.scenario\.\w+$/.test(path)) return undefined
    const code = last.then(async () => codeOf(root, path, await scenariosOf(root, path)))
    last = code.catch(() => undefined)
    return code
  }
}

/** Those that `zonefall run FILE` would run on the lab. */
async function scenariosOf(root: string, path: string): Promise<ScenarioInfo[]> {
  const { code, stdout, stderr } = await callZonefall('list', [path], { cwd: root })
  if (code !== 0) throw Object.assign(new Error(stderr.trim()), { stack: '' })
  const listed: ScenarioInfo[] = JSON.parse(stdout)
  return firstTurns(listed, LAB_ZONES.length).filter((info) => !lacksFlag(info, {}))
}

function codeOf(root: string, path: string, scenarios: readonly ScenarioInfo[]): string {
  const json = JSON.stringify
  const lines = [
    `import { afterAll, inject, test } from 'vitest';` +
      `import { FileRun } from ${json(ownModule('lib/cli/vitest/file-run.ts'))};` +
      `const run = new FileRun(${json(root)}, ${json(path)}, inject('zonefall'));` +
      `afterAll(() => run.end(), 0);`,
  ]
  for (const { id, title, line = 1, options } of scenarios) {
    // vitest's parser takes a name as it is written, so an editor would miss one with an escape.
    const name = `${basename(id)}: ${title}`.replaceAll('"', "'").replaceAll(/[\\\s]+/g, ' ')
    const meta = { scenario: { id, line, isParked: options.skip !== undefined } }
    const own = `{ ...${json({ ...TEST_OPTIONS, meta })}, skip: ${meta.scenario.isParked} || run.isLeftOut }`
    const call = `test(${json(name)}, ${own}, (context) => run.show(context));`
    lines[line - 1] = (lines[line - 1] ?? '') + call
  }
  return lines.join('\n')
}
