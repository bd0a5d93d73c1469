import { execFile } from 'node:child_process'
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { z } from 'zod'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import type { ExpectedRed } from './defect.ts'
import { DEFECT_RUNS, DEFECTS } from './list.ts'

/**
 * The proof that the scenarios' checks can fail. The defects of the table are planted in runs on
 * one lab. Each must turn red the scenario that the table names, for the reason that the table
 * names, and no other scenario. The reports stay in `reports/sabotage/`.
 */
const RUN_LIMIT_MS = 30 * 60_000
/**
 * All defects together take more than an hour. The table says which of them are quick.
 */
const SUITE = process.env['ZONEFALL_LONG'] === undefined ? 'check' : 'long'
/** Each suite has a lab of its own, because it takes that lab down. */
const LAB = `self-proof-${SUITE}`
/** Some of the long runs wait until Kubernetes reacts to lost nodes. */
const TIMERS = SUITE === 'long' ? ['--timers', 'short'] : []
const RUNS = DEFECT_RUNS.filter(({ suite }) => suite === SUITE).map(
  (one) => [one.defects.join('+'), one] as const,
)
const main = join(INSTALL_ROOT, 'lib/cli/main.ts')
const outcome = z.object({
  exitCode: z.number(),
  leaks: z.array(z.string()),
  results: z.array(
    z.object({
      id: z.string(),
      outcome: z.string(),
      errorClass: z.string().optional(),
      reason: z.string().optional(),
    }),
  ),
})

beforeAll(async () => {
  await lab('up')
}, 30 * 60_000)

afterAll(async () => {
  await lab('down')
}, 60_000)

const sabotages = new Map(DEFECTS.map((item) => [item.name, item]))

describe('planted defects', () => {
  test.for(RUNS)(
    '%s',
    { timeout: RUN_LIMIT_MS },
    async ([title, { defects, run, holdSeconds }]) => {
      const out = join(INSTALL_ROOT, 'reports/sabotage', title)
      await rm(out, { recursive: true, force: true })
      const env = {
        ZONEFALL_SABOTAGE: defects.join(','),
        ZONEFALL_LAB: LAB,
        // A defect shows at once, so no check needs to watch for long.
        ZONEFALL_PENDING_HOLD_SECONDS: '5',
      }
      const hold = holdSeconds === undefined ? [] : [`--hold=${holdSeconds}s`]
      const said = await zonefall(env, 'run', ...run, ...TIMERS, ...hold, `--out=${out}`)
      if (defects.some((name) => sabotages.get(name)?.leaves)) {
        await lab('down')
        await lab('up')
      }
      const report = await readFile(join(out, 'latest/report.json'), 'utf8').catch(
        (error: unknown) => {
          throw new Error(`The run left no report; it said: ${said}`, { cause: error })
        },
      )
      const { results, exitCode, leaks } = outcome.parse(JSON.parse(report))
      const planted = defects.flatMap((name) => sabotages.get(name) ?? [])
      const verdicts = results.map(({ id, outcome, errorClass }) => ({ id, outcome, errorClass }))
      const expected = planted.map(({ red }) => red)
      expect(verdicts.toSorted(byId), `The run said: ${said}`).toEqual(
        run.map((id) => expectedVerdict(id, expected)).toSorted(byId),
      )
      for (const red of expected) {
        expect(results.find(({ id }) => id === red.id)?.reason).toMatch(red.reason)
      }
      const left = planted.flatMap(({ leaves }) => leaves ?? [])
      const expectedLeaks = left.flatMap((item) => item.leaks)
      expect(leaks).toEqual(expectedLeaks.map((leak) => expect.stringMatching(leak)))
      for (const leaves of left) expect(exitCode).toBe(leaves.exitCode)
    },
  )
})

interface SeenVerdict {
  readonly id: string
  readonly outcome: string
  readonly errorClass: string | undefined
}

/** Error classes that make a verdict unknown, not failed. */
const UNKNOWN = ['InconclusiveError', 'CleanupError']

/** The verdict that the table expects: red for the defects' scenarios, green for all others. */
function expectedVerdict(id: string, reds: readonly ExpectedRed[]): SeenVerdict {
  const red = reds.find((one) => one.id === id)
  if (red === undefined) return { id, outcome: 'pass', errorClass: undefined }
  const outcome = UNKNOWN.includes(red.errorClass) ? 'unknown' : 'fail'
  return { id, outcome, errorClass: red.errorClass }
}

const byId = (a: SeenVerdict, b: SeenVerdict) => a.id.localeCompare(b.id)

/** Boots this suite's lab, or takes it down. */
async function lab(command: 'up' | 'down'): Promise<void> {
  await zonefall({}, 'lab', '--name', LAB, command, ...(command === 'up' ? TIMERS : []))
}

/** Runs the command line to its end, whatever its exit code is. Returns the end of its output. */
async function zonefall(env: Record<string, string>, ...args: string[]): Promise<string> {
  const output = ({ stdout, stderr }: { stdout: string; stderr: string }): string =>
    `${stdout}\n${stderr}`.slice(-2_000)
  return promisify(execFile)(process.execPath, [main, ...args], {
    env: { ...process.env, ...env },
    maxBuffer: 64 << 20,
    timeout: RUN_LIMIT_MS,
  }).then(output, (error: unknown) => {
    // A red run is expected here. If a run didn't get as far as a report, reading the report fails.
    const ended = z
      .object({ code: z.number(), stdout: z.string(), stderr: z.string() })
      .safeParse(error)
    if (!ended.success) throw error
    return output(ended.data)
  })
}
