import { mkdtemp, rm } from 'node:fs/promises'
import { cpus, release, tmpdir, totalmem } from 'node:os'
import { join } from 'node:path'
import { Command } from 'commander'
import { $ } from 'zx/core'
import { readTimeline } from '../../lib/report/records.ts'
import { pairSpans } from '../../lib/report/spans.ts'
import { exit } from '../../lib/base/std/exit.ts'
import { COMPARABLE, compare, emptyCacheIn } from './compare.ts'
import { measureBoot } from './lab-boot.ts'
import { measureOverhead } from './overhead.ts'

const ROOT = join(import.meta.dirname, '../..')
const BRING_UP = 'cassandra/failover/placement'
const host = $({ cwd: ROOT, preferLocal: true, quiet: true, timeout: 90 * 60_000 })

const program = new Command('bench')
  .description('Measures what tools/bench/README.md records; prints a line for each figure.')
  .argument(
    '[what...]',
    `boot, cassandra, artifacts (default: boot and cassandra); or compare REVISION, and some of ${COMPARABLE.join(', ')} (default: boot and smoke)`,
  )
  .option('--repeat <n>', 'boots, or pairs to compare', Number, 3)
  .addHelpText(
    'after',
    '\nExamples:\n  npx node tools/bench/run.ts boot --repeat 5\n  npx node tools/bench/run.ts compare HEAD~20 smoke',
  )
  .parse()

const wanted = program.args.length === 0 ? ['boot', 'cassandra'] : program.args
const { repeat } = program.opts<{ repeat: number }>()
const gib = Math.round(totalmem() / 2 ** 30)
console.log(`${new Date().toISOString()}, ${cpus().length} cores, ${gib} GiB, Linux ${release()}`)
const [first, revision, ...compared] = wanted
if (first === 'compare') {
  const older = revision ?? program.error('compare needs a revision: compare HEAD~20')
  await compare(older, compared.length === 0 ? ['boot', 'smoke'] : compared, repeat)
  exit()
}
for (const what of wanted) {
  if (what === 'boot') await benchBoot()
  else if (what === 'cassandra') await benchCassandra()
  else if (what === 'artifacts') await benchArtifacts()
  else program.error(`there is no bench ${what}; there are boot, cassandra, artifacts`)
}

async function benchBoot(): Promise<void> {
  for (let round = 1; round <= repeat; round += 1) {
    const boot = await measureBoot()
    console.log(
      `boot ${round}: up ${boot.upSeconds.toFixed(1)} s, first volume mounted ` +
        `${boot.firstVolumeSeconds.toFixed(1)} s, warm reuse ${boot.reuseSeconds.toFixed(1)} s, ` +
        `memory ${boot.memoryPssMiB} MiB PSS (${boot.memoryRssMiB} RSS)`,
    )
  }
}

async function benchCassandra(): Promise<void> {
  const out = await mkdtemp(join(tmpdir(), 'zonefall-bench-'))
  try {
    await host`node lib/cli/main.ts run ${BRING_UP} --out=${out}`
    const events = readTimeline(join(out, 'latest', 'timeline.ndjson'))
    const ready = pairSpans(events).find(({ text }) => text?.startsWith('wait for 3 replicas'))
    if (ready?.endMs === undefined) throw new Error('the run never waited for the replicas')
    const { share, overheadMs, totalMs } = measureOverhead(events)
    console.log(`cassandra: 3 of 3 ready ${seconds(ready.endMs - ready.beginMs)} after apply`)
    console.log(
      `overhead: ${(share * 100).toFixed(1)} % (${seconds(overheadMs)} of ${seconds(totalMs)})`,
    )
  } finally {
    await rm(out, { recursive: true })
  }
}

async function benchArtifacts(): Promise<void> {
  const cache = await mkdtemp(join(tmpdir(), 'zonefall-bench-'))
  const begin = performance.now()
  try {
    const env = { ...process.env, ...emptyCacheIn(cache) }
    const { stdout } = await host({ env })`node lab/artifacts/main.ts`
    for (const line of stdout.split('\n')) if (line.includes('  built: ')) console.log(line)
    console.log(`artifacts: all built in ${seconds(performance.now() - begin)}`)
  } finally {
    await rm(cache, { recursive: true })
  }
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`
}
