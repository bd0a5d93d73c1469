import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { summarySchema } from '../../lib/model/summary.ts'
import { ANSWERS } from './answers.ts'

const ROOT = join(import.meta.dirname, '../..')

/** Runs as a user would, with the timers of EKS. The report stays in `reports/verdicts/`. */
async function answerFor(folder: string, manifests = folder) {
  const out = join(ROOT, 'reports/verdicts', folder.split('/').at(-1) ?? '')
  await rm(join(out, 'latest'), { force: true })
  const config = join(ROOT, folder, 'zonefall.config.ts')
  const args = [
    '--manifests',
    join(ROOT, manifests),
    '--out',
    out,
    ...(existsSync(config) ? ['--config', config] : []),
  ]
  const env = { ZONEFALL_LAB: 'verdicts', ...process.env }
  // A folder with scenarios is a user's project.
  const cwd = existsSync(join(ROOT, folder, 'scenarios')) ? join(ROOT, folder) : ROOT
  const options = { cwd, env, stdio: 'inherit' } as const
  await once(
    spawn(process.execPath, [join(ROOT, 'lib/cli/main.ts'), 'run', ...args], options),
    'exit',
  )
  const report = await readFile(join(out, 'latest/report.json'), 'utf8')
  return summarySchema
    .pick({ zoneLoss: true, results: true, exitCode: true })
    .parse(JSON.parse(report))
}

test.for(Object.entries(ANSWERS))(
  '%s',
  { timeout: 40 * 60_000 },
  async ([folder, { survives, cause, manifests }]) => {
    const { zoneLoss, results, exitCode } = await answerFor(folder, manifests)
    const trials = results.flatMap(({ zoneTest }) => zoneTest?.trial ?? [])
    const outages = trials.filter(({ fault }) => fault === 'zone-outage').map(({ zone }) => zone)

    expect({ zoneLoss, exitCode }).toMatchObject({
      zoneLoss: [{ survives }],
      exitCode: survives ? 0 : 1,
    })
    expect(trials.at(-1)?.causes[0]?.id).toBe(cause)
    // A failure is found by the first trial, and a pass has tried every zone.
    expect(survives ? new Set(outages).size : trials.length).toBe(survives ? 3 : 1)
  },
)
