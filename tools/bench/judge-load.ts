/**
 * Times the receiving, judging and reporting of a load: `judge-load.ts [RATE] [SECONDS]`. The default is the highest
 * rate for ten minutes. A zone is away for half of the time, and the database loses one write.
 */
import { mkdir, mkdtemp, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { FACTS_FILE, factsFileText } from '../../lib/base/model/facts-file.ts'
import type { PlannedOperation } from '../../lib/base/model/operation.ts'
import { RATE_LIMITS } from '../../lib/base/model/rate-limits.ts'
import { readNumbers } from '../../lib/report/read-numbers.ts'
import { cpuMs } from '../../lib/runner/scenario/clients/testing/model-agent.ts'
import {
  type Answer,
  ModelClients,
} from '../../lib/runner/scenario/clients/testing/model-clients.ts'
import { writeHistory } from '../../lib/traffic/agent/remote/history-file.ts'
import { setNumberOf } from '../../lib/traffic/workloads/set.ts'
import { measureLoad } from '../../lib/verdict/checkers/carried-load.ts'
import { checkDurability } from '../../lib/verdict/checkers/durability.ts'
import { divideIntoPhases } from '../../lib/verdict/checkers/phases.ts'
import { checkService } from '../../lib/verdict/checkers/service.ts'
import { zonesFor } from '../../lib/verdict/judge/carried.ts'

const rate = Number(process.argv[2] ?? RATE_LIMITS.most)
const SECONDS = Number(process.argv[3] ?? 600)
const [lost, ...spared] = ['us-east-1a', 'us-east-1b', 'us-east-1c']
const zones = [lost, ...spared]
const [awayNs, backNs] = [0.25e9 * SECONDS, 0.75e9 * SECONDS]
/** A set has at most 72 ids, and its first place has their number. */
const PLACES = 74

/** The sets, with four bytes for each id, so that the model takes little of the memory. */
const ids = new Uint32Array(Math.ceil((rate * (SECONDS + 20)) / 70 + 1000) * PLACES)
const firstSets = new Map<string, number>()
const senders: string[] = []
let hasLostOne = false

function answer(
  { kind, key, value = '', index, dueNs, background }: PlannedOperation,
  zone: string,
): ReturnType<Answer> {
  if (zone === lost && dueNs >= awayNs && dueNs < backNs) return undefined
  // Half of the answers take under 2 ms, and the slowest take 200 ms.
  const doneNs = dueNs + Math.round(1e6 + 2e8 * ((index * 0.618_034) % 1) ** 8)
  const name = key.slice(0, key.lastIndexOf('-'))
  const start = PLACES * (firstSets.getOrInsert(name, background ? 600 : 0) + setNumberOf(key))
  const count = ids[start] ?? 0
  const coordinator = 'server 10.0.1.17'
  if (kind !== 'insert') {
    const found: { value: string }[] = []
    for (const id of ids.subarray(start + 1, start + 1 + count))
      found.push({ value: `${senders[id % 8]}-${id >>> 3}` })
    return { outcome: 'ok', coordinator, doneNs, found }
  }
  const sender = value.slice(0, value.lastIndexOf('-'))
  if (!senders.includes(sender)) senders.push(sender)
  if (background && dueNs > awayNs && !hasLostOne) hasLostOne = true
  else {
    ids[start] = count + 1
    ids[start + 1 + count] = 8 * index + senders.indexOf(sender)
  }
  // The zone takes the records of its last second with it, so each set of that time needs a closer look.
  const isUnreported = zone === lost && dueNs >= awayNs - 1e9 && dueNs < awayNs
  return isUnreported ? undefined : { outcome: 'ok', coordinator, doneNs }
}

const clients = new ModelClients({ name: '0a1b2c', zones, rate }, answer)

async function timed(what: string, work: () => Promise<void>): Promise<void> {
  const beganMs = cpuMs() - clients.modelMs
  await work()
  const seconds = (cpuMs() - clients.modelMs - beganMs) / 1000
  console.log(`${what}: ${seconds.toFixed(1)} s of CPU time, without the model's`)
}

const dir = await mkdtemp(join(tmpdir(), 'zonefall-bench-'))
const folder = join(dir, 'history', 'load')
await timed(`receiving ${rate * SECONDS} operations, during a load of ${SECONDS} s`, async () => {
  await clients.run(SECONDS / 4)
  await clients.takeOver([lost])
  await clients.run(SECONDS / 2)
  await clients.takeOver([])
  await clients.run(SECONDS / 4)
})
await timed('judging and reporting them', async () => {
  const records = await clients.stop()
  console.log(
    `the clients' last reads take ${Math.round(clients.nowNs / 1e9 - SECONDS)} s on their clock, of which zonefall only waits ${Math.round(clients.idleMs / 1000)} s`,
  )
  const { background } = clients.reads
  const load = clients.reads.loadFacts()
  console.log(checkDurability(records, { clockUncertaintyNs: 0, background }).summary)
  const fault = { beginNs: awayNs, seenNs: awayNs + 1e9, endNs: backNs, backNs: backNs + 1e9 }
  const phases = divideIntoPhases([fault], [], SECONDS * 1e9)
  const claim = { zones: spared, maxOutageMs: 1000, maxP99Ms: 500, minRatio: 0.99 }
  const record = { ...load, logged: records }
  const service = checkService(record, claim, { clockUncertaintyNs: 0, phases })
  console.log(`service: ${service.verdict}. ${service.summary}`)
  const scope = { fromNs: fault.beginNs, untilNs: fault.endNs, zones: zonesFor(spared) }
  console.log(`served: ${measureLoad(record, scope, true)?.servedPerSecond} a second`)
  await mkdir(folder, { recursive: true })
  for (const { zone, records: own } of clients.reads.histories())
    await writeHistory(join(folder, `${zone}.ndjson`), own)
  await writeFile(join(folder, FACTS_FILE), factsFileText(load))
  const events = [
    { atMs: 0, kind: 'clients.started', subject: 'clients', data: { startsAtMs: 0, folder: '' } },
    {
      atMs: awayNs / 1e6,
      kind: 'fault.injected',
      subject: 'zone/us-east-1a',
      data: { fault: 'zone-delay' },
    },
  ]
  await writeFile(
    join(dir, 'timeline.ndjson'),
    events
      .map((one) => `${JSON.stringify({ ...one, source: 'scenario', scenario: 'load' })}\n`)
      .join(''),
  )
  const of = { scenario: 'load', startedAtMs: 0, endedAtMs: SECONDS * 1000, zones: [] }
  const [numbers] = await readNumbers(dir, of, [])
  console.log(`the report has ${JSON.stringify(numbers).length} bytes`)
})
console.log(`the counts have ${(await stat(join(folder, FACTS_FILE))).size} bytes`)
console.log(`the model's sets have ${Math.round(ids.byteLength / 2 ** 20)} MiB`)
console.log(`peak memory, with the model: ${Math.round(process.resourceUsage().maxRSS / 1024)} MiB`)
await rm(dir, { recursive: true })
