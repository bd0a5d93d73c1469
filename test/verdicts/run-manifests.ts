import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { readFile, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { summarySchema } from '../../lib/base/model/summary.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'

const reportSchema = summarySchema.pick({
  zoneLoss: true,
  results: true,
  leaks: true,
  usedImages: true,
})

export const LAB_ENV = { ZONEFALL_LAB: 'verdicts', ZONEFALL_LAB_IMAGES: 'own', ...process.env }

/**
 * Runs `zonefall run --manifests` as a user would. The report stays in `reports/verdicts/`.
 *
 * @param folder it may have a config file and scenarios
 */
export async function runManifests(folder: string, manifests = folder, ...flags: string[]) {
  const out = join(INSTALL_ROOT, 'reports/verdicts', basename(folder))
  await rm(join(out, 'latest'), { force: true })
  const config = join(INSTALL_ROOT, folder, 'zonefall.config.ts')
  const args = [
    '--manifests',
    join(INSTALL_ROOT, manifests),
    '--out',
    out,
    ...(existsSync(config) ? ['--config', config] : []),
    ...flags,
  ]
  // A folder with scenarios is a user's project.
  const isProject = existsSync(join(INSTALL_ROOT, folder, 'scenarios'))
  const cwd = isProject ? join(INSTALL_ROOT, folder) : INSTALL_ROOT
  const options = { cwd, env: LAB_ENV, stdio: 'inherit' } as const
  const child = spawn(
    process.execPath,
    [join(INSTALL_ROOT, 'lib/cli/main.ts'), 'run', ...args],
    options,
  )
  await once(child, 'exit')
  const report = reportSchema.parse(
    JSON.parse(await readFile(join(out, 'latest/report.json'), 'utf8')),
  )
  const trials = report.results.flatMap(({ zoneTest }) => zoneTest?.trial ?? [])
  return { ...report, trials, exitCode: child.exitCode }
}
