import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { Command } from 'commander'
import { z } from 'zod'
import { runTool, UsageError } from './run-tool.ts'
import { asksForTools, unitTests } from './unit-tests.ts'

new Command('npx node tools/check/list-slow-tests.ts')
  .description('Writes the list of slow unit tests, from the times of the last check.')
  .parse()

const ROOT = join(import.meta.dirname, '../..')
/** The quickest files that take this share of the time together stay quick. So the machine's speed doesn't matter. */
const QUICK_SHARE = 0.15

const reportSchema = z.object({
  testResults: z.array(z.object({ name: z.string(), startTime: z.number(), endTime: z.number() })),
})

function readTimesMs(): Map<string, number> {
  const results = ['quick', 'slow']
    .map((step) => join(ROOT, `reports/check/${step}.json`))
    .filter((path) => existsSync(path))
    .flatMap((path) => reportSchema.parse(JSON.parse(readFileSync(path, 'utf8'))).testResults)
  return new Map(results.map((one) => [relative(ROOT, one.name), one.endTime - one.startTime]))
}

await runTool(async () => {
  const timesMs = readTimesMs()
  const msOf = (file: string): number => {
    const ms = timesMs.get(file)
    if (ms !== undefined) return ms
    throw new UsageError(
      `Run npm run check -- --only unit first. The last check has not run ${file}.`,
    )
  }
  const files = unitTests(ROOT).toSorted((a, b) => msOf(a) - msOf(b))
  let leftMs = QUICK_SHARE * files.reduce((sum, file) => sum + msOf(file), 0)
  const slow: string[] = []
  for (const file of files) {
    leftMs -= msOf(file)
    if (leftMs < 0 || asksForTools(readFileSync(join(ROOT, file), 'utf8'))) slow.unshift(file)
  }
  writeFileSync(join(import.meta.dirname, 'slow-tests.json'), `${JSON.stringify(slow, null, 2)}\n`)
  console.log(`${slow.length} of ${files.length} files are slow, or need a tool.`)
  return 0
})
