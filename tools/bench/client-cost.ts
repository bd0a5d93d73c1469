/**
 * Measures one agent against a real server on loopback. It needs root.
 *
 *     postgresql [RATE]           its CPU time for each operation, in turn with pgbench and a bare loop
 *     mysql [RATE]                the same with sysbench
 *     cassandra [RATE]            the same with cassandra-stress, and without a bare loop
 *     memory [RATE [MINUTES]]     its memory over time, with a team's load
 */
import { execFile } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { cassandraAccess } from '../../lib/databases/cassandra/driver/access.ts'
import { serveNode } from '../../lib/databases/cassandra/driver/testing/real-node.ts'
import { cassandraFacts } from '../../lib/databases/cassandra/facts.ts'
import { mysqlFacts } from '../../lib/databases/mysql/facts.ts'
import { postgresqlFacts } from '../../lib/databases/postgresql/facts.ts'
import { newLoadName } from '../../lib/runner/scenario/clients/clients-load.ts'
import type { BundledDatabase } from '../../lib/traffic/agent/bundle.ts'
import type { OperationAccess } from '../../lib/traffic/driver/client/access.ts'
import { LabImage } from '../../lib/traffic/driver/testing/lab-image.ts'
import { checkDurability } from '../../lib/verdict/checkers/durability.ts'
import { countOf } from '../../lib/verdict/judge/counting.ts'
import { latencyMs } from '../../lib/verdict/judge/carried.ts'
import { LocalClients } from '../../test/own-load/local-clients.ts'
import { startMysql, startPostgresql } from '../../test/own-load/servers.ts'

const [command, rateText = '3000', minutes = '30'] = process.argv.slice(2)
const RATE = Number(rateText)
/** Java compiles for half a minute, and meanwhile takes several times its later CPU time. */
const WARM_UP_SECONDS = command === 'cassandra' ? 45 : 10
const [SECONDS, ROUNDS] = [15, 3]
const PROGRAM_SECONDS = String(WARM_UP_SECONDS + SECONDS + 2)
const INSERT = 'INSERT INTO zonefall.sets (name, id) VALUES'
const LOAD = join(import.meta.dirname, 'orders.load.ts')
const ORDERS = 'CREATE TABLE orders (id bigserial PRIMARY KEY, customer bigint)'

/** It includes the running children, because a script starts cassandra-stress. */
function cpuMs(pid: number | undefined): number {
  const ticks = readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ').slice(13, 15)
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').match(/\d+/g) ?? []
  const parts = [...ticks.map((one) => 10 * Number(one)), ...children.map(Number).map(cpuMs)]
  return parts.reduce((sum, one) => sum + one)
}

/** The CPU time of a warm process for each operation, in microseconds. */
async function costOf(pid: number | undefined): Promise<number> {
  await delay(WARM_UP_SECONDS * 1000)
  const beforeMs = cpuMs(pid)
  await delay(SECONDS * 1000)
  return (1000 * (cpuMs(pid) - beforeMs)) / (RATE * SECONDS)
}

async function makeTables(access: OperationAccess, bundled: BundledDatabase): Promise<void> {
  await using clients = new LocalClients(access, { name: newLoadName(), zones: ['a'] })
  await clients.prepare(bundled)
}

async function costOfAgent(access: OperationAccess, bundled: BundledDatabase): Promise<number> {
  await using clients = new LocalClients(access, { name: newLoadName(), zones: ['a'], rate: RATE })
  await clients.start(bundled)
  const cost = await costOf(clients.processes.get('a')?.pid)
  const failed = clients.reads.loadFacts().background.find(({ outcome }) => outcome !== 'ok')
  if (failed) throw new Error('Some operations failed. The machine is too busy for this rate.')
  return cost
}

async function costOfProgram(program: string, args: readonly string[]): Promise<number> {
  const running = promisify(execFile)(program, args)
  const [cost] = await Promise.all([costOf(running.child.pid), running])
  return cost
}

function costOfBareLoop(library: 'pg' | 'mysql2', { port }: OperationAccess): Promise<number> {
  const program = join(import.meta.dirname, 'bare-loop.ts')
  return costOfProgram(process.execPath, [program, library, `${port}`, rateText, PROGRAM_SECONDS])
}

/** Runs all in turn, and prints the medians and their ratios to the first. */
async function compare(rivals: Readonly<Record<string, () => Promise<number>>>): Promise<void> {
  const costs = new Map(Object.keys(rivals).map((name) => [name, [] as number[]]))
  for (let round = 0; round < ROUNDS; round += 1)
    for (const [name, measure] of Object.entries(rivals)) {
      const cost = await measure()
      console.log(`round ${round + 1}, ${name}: ${cost.toFixed(0)} µs`)
      costs.get(name)?.push(cost)
    }
  const medians = [...costs].map(
    ([name, all]) => [name, all.toSorted((a, b) => a - b)[1] ?? 0] as const,
  )
  const [[, first] = ['', 0]] = medians
  for (const [name, cost] of medians)
    console.log(`${name}: ${cost.toFixed(0)} µs, ${(cost / first).toFixed(2)} ×`)
}

async function comparePostgresql(dir: string): Promise<void> {
  await using server = await startPostgresql()
  await server.sql(ORDERS)
  await makeTables(server.access, postgresqlFacts)
  const script = join(dir, 'insert.sql')
  await writeFile(
    script,
    `\\set id random(1, 1000000000000000)\n\\set name :id % 1000\n${INSERT} (:name, :id)\n`,
  )
  const pgbench = `-n -h 127.0.0.1 -p ${server.access.port} -U postgres -M extended -c 4 -R ${RATE} -T ${PROGRAM_SECONDS} -l --log-prefix ${dir}/log -f ${script} postgres`
  await compare({
    pgbench: () => costOfProgram('pgbench', pgbench.split(' ')),
    'a bare loop on pg': () => costOfBareLoop('pg', server.access),
    agent: () => costOfAgent(server.access, postgresqlFacts),
    "agent with a team's load": () =>
      costOfAgent(server.access, { ...postgresqlFacts, load: LOAD }),
  })
}

async function compareMysql(dir: string): Promise<void> {
  await using server = await startMysql()
  await makeTables(server.access, mysqlFacts)
  const script = join(dir, 'insert.lua')
  await writeFile(
    script,
    `function thread_init() con = sysbench.sql.driver():connect() end
function event() con:query("${INSERT} ('" .. sysbench.rand.uniform(1, 1000) .. "', '" .. sysbench.rand.string("@@@@@@@@@@@@@@@@") .. "')") end`,
  )
  const sysbench = `--mysql-host=127.0.0.1 --mysql-port=${server.access.port} --mysql-user=root --mysql-db=zonefall --threads=12 --rate=${RATE} --time=${PROGRAM_SECONDS} ${script} run`
  await compare({
    sysbench: () => costOfProgram('sysbench', sysbench.split(' ')),
    'a bare loop on mysql2': () => costOfBareLoop('mysql2', server.access),
    agent: () => costOfAgent(server.access, mysqlFacts),
  })
}

async function compareCassandra(): Promise<void> {
  const image = await LabImage.unpack('cassandra-5.0')
  try {
    const { host, port } = (await serveNode(image)).address
    const replication = "{'class': 'SimpleStrategy', 'replication_factor': 1}"
    const schema = { replication, tableOptions: "comment = ''" }
    const access = cassandraAccess(host, port, { consistency: 'QUORUM', schema })
    await makeTables(access, cassandraFacts)
    const profile = `profile=${join(import.meta.dirname, 'stress-profile.yaml')}`
    const stress = `ops(add=1) duration=${PROGRAM_SECONDS}s no-warmup cl=QUORUM -rate threads=12 fixed=${RATE}/s -errors retries=0 -node ${host} -port native=${port}`
    await compare({
      'cassandra-stress': () =>
        costOfProgram('cassandra-stress', ['user', profile, ...stress.split(' ')]),
      agent: () => costOfAgent(access, cassandraFacts),
    })
  } finally {
    await image.remove()
  }
}

async function watchMemory(): Promise<void> {
  await using server = await startPostgresql()
  await server.sql(ORDERS)
  await using clients = new LocalClients(server.access, {
    name: newLoadName(),
    zones: ['a'],
    rate: RATE,
  })
  await clients.start({ ...postgresqlFacts, load: LOAD })
  const mib = (field: string): string => {
    const status = readFileSync(`/proc/${clients.processes.get('a')?.pid}/status`, 'utf8')
    return (Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]) / 1024).toFixed(0)
  }
  for (let minute = 1; minute <= Number(minutes); minute += 1) {
    await delay(60_000)
    console.log(`minute ${minute}: ${mib('VmRSS')} MiB`)
  }
  const records = await clients.stop()
  const { background } = clients.reads.loadFacts()
  const served = countOf(background.filter(({ outcome }) => outcome === 'ok'))
  console.log(
    `${served} of ${countOf(background)} were served, with a p99 of ${latencyMs(background, 0.99)} ms.`,
  )
  console.log(
    checkDurability(records, { clockUncertaintyNs: 1e7, background: clients.reads.background })
      .summary,
  )
  console.log(`peak, with the last reads: ${mib('VmHWM')} MiB`)
}

if (command === 'memory') await watchMemory()
else if (command === 'cassandra') await compareCassandra()
else {
  const dir = await mkdtemp(join(tmpdir(), 'zonefall-bench-'))
  try {
    await (command === 'mysql' ? compareMysql(dir) : comparePostgresql(dir))
  } finally {
    await rm(dir, { recursive: true })
  }
}
