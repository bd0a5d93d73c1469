import { appendFileSync, globSync, readFileSync } from 'node:fs'
import { cp, mkdir, mkdtemp, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFailed, test } from 'vitest'
import { z } from 'zod'
import { plainShape } from '../../lib/base/model/lab-shape.ts'
import { accessPolicies } from '../../lib/cluster/aws/access-policy.ts'
import { startNewEksCluster } from '../benches/new-eks-cluster.ts'
import { LAB } from '../benches/restricted-access.ts'
import { type LiveCluster, makeLive } from './live-cluster.ts'
import { type Morning, spendNight } from './night.ts'
import {
  cancelOf,
  DEFAULT_RUN_STAGES,
  type Night,
  scheduleNights,
  STAGES,
  ZONES,
} from './schedule.ts'
import { DEFAULT_VERSION, LAB_VERSIONS } from '../../lib/base/model/kubernetes-version.ts'

/**
 * Nights in a row on one unkind lab as EKS, where life goes on. The cluster has a default deny, a
 * quota that demands limits, a dead metrics API, and a webhook that injects a sidecar. Every third
 * night is cancelled, killed, or loses its consent. All others must pass with all three faults, and
 * `report --history --fail-if-worse` must find them no worse.
 *
 * The seed decides the disturbances. With `GROUPS=1`, all zones are in one node group. `STORM=2`
 * adds two drops or times of throttling to each stage of a night, which finds faults sooner.
 */
const {
  ZONEFALL_SEED: seed,
  ZONEFALL_NIGHTS: count,
  ZONEFALL_NIGHTS_DATABASE: database,
  ZONEFALL_NIGHTS_GROUPS: groups,
  ZONEFALL_NIGHTS_STORM: storm,
  ZONEFALL_NIGHTS_KUBERNETES: kubernetes,
  ZONEFALL_LAB: labName,
} = z
  .object({
    ZONEFALL_SEED: z.string().default('1'),
    ZONEFALL_NIGHTS: z.coerce.number().int().positive().default(3),
    ZONEFALL_NIGHTS_DATABASE: z.enum(['etcd', 'cassandra']).default('etcd'),
    ZONEFALL_NIGHTS_GROUPS: z.enum(['1', '3']).default('3'),
    ZONEFALL_NIGHTS_STORM: z.coerce.number().int().nonnegative().default(0),
    ZONEFALL_NIGHTS_KUBERNETES: z.enum(LAB_VERSIONS).default(DEFAULT_VERSION),
    ZONEFALL_LAB: z.string().default('nights'),
  })
  .parse(process.env)

const ORDER = database === 'etcd' ? STAGES : DEFAULT_RUN_STAGES
const NIGHTS = scheduleNights(seed, count, storm, ORDER)
const NODE_GROUPS = ['zonefall', 'zonefall-2', 'zonefall-3'].slice(0, Number(groups))
const LONG = { timeout: 45 * 60_000 }
const SMOKE_FAULTS = ['cordon-zone', 'detach-volume', 'terminate-instance']

const stack = new AsyncDisposableStack()
let cluster: LiveCluster
let out: string

function log(text: string): void {
  const line = `${new Date().toISOString()} ${text}`
  console.log(line)
  appendFileSync(join(out, 'nights.log'), `${line}\n`)
}

beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'zonefall-nights-'))
  log(`${count} nights of ${database} with the seed ${seed}. Their folders stay in ${out}.`)
  await writeFile(join(out, 'schedule.json'), JSON.stringify(NIGHTS, undefined, 2))
  const lab = await startNewEksCluster({
    name: labName,
    kubernetes,
    unkind: true,
    images: [database === 'etcd' ? 'etcd' : 'cassandra-5.0'],
    shape: {
      ...plainShape(),
      ...(groups === '3' && {
        pools: ZONES.map((zone) => ({ labels: {}, zones: [zone], nodesPerZone: 1 })),
      }),
    },
    policies: await accessPolicies({
      ...LAB,
      namespace: 'zonefall-*',
      nodeGroups: NODE_GROUPS,
      subnetIds: [1, 2, 3].map((zone) => `subnet-0000000000000000${zone}`),
    }),
  })
  log('The lab is up.')
  cluster = stack.use(await makeLive(stack.use(lab), labName, NODE_GROUPS))
}, LONG.timeout)
afterAll(() => stack.disposeAsync())

/** Spends a night in a new folder. Without the scenarios of etcd, the default run is Cassandra's. */
async function spend(night: Night, args: readonly string[] = []): Promise<Morning> {
  const name = `night-${night.number}`
  const folder = join(out, name)
  await mkdir(folder)
  for (const file of ['zonefall.config.ts', ...(database === 'etcd' ? ['scenarios'] : [])]) {
    await cp(join(import.meta.dirname, 'project', file), join(folder, file), { recursive: true })
  }
  onTestFailed(() => {
    for (const file of globSync(join(folder, '*.log'))) console.log(readFileSync(file, 'utf8'))
  })
  log(`${name} begins`)
  const morning = await spendNight(cluster, night, {
    folder,
    history: join(out, 'history.ndjson'),
    args: ['--seed', `${seed}-${night.number}`, ...args],
    log: (text) => log(`${name} ${text}`),
  })
  log(`${name} is over: ${JSON.stringify(morning)}`)
  return morning
}

const resultsWith = ({ report }: Morning, ...outcomes: readonly string[]): unknown[] =>
  (report?.results ?? []).filter(({ outcome }) => outcomes.includes(outcome))

/** The faults that were injected under the clients' load, in scenarios with this outcome. */
const faultsWith = ({ report }: Morning, outcome: string): string[] =>
  (report?.faultSummary ?? [])
    .filter((row) => row.isInjected && row.hadClients && row.outcome === outcome)
    .flatMap(({ faults }) => faults)

function expectPass(morning: Morning): void {
  expect.soft(resultsWith(morning, 'fail', 'unknown', 'skipped')).toEqual([])
  expect.soft(faultsWith(morning, 'pass')).toEqual(expect.arrayContaining(SMOKE_FAULTS))
  expect.soft(morning.exitCode).toBe(0)
  expect.soft(morning.historyExitCode).toBe(0)
}

/** A run may end before a late cancel, or be stopped before it has a report. */
function expectStop(morning: Morning, night: Night): void {
  expect.soft(resultsWith(morning, 'fail')).toEqual([])
  expect.soft([0, 143, undefined]).toContain(morning.report?.exitCode)
  expect.soft(cancelOf(night) === 'kill' ? [0, null] : [0]).toContain(morning.exitCode)
}

function expectWithdrawal(morning: Morning): void {
  expect.soft(resultsWith(morning, 'fail')).toEqual([])
  expect.soft(JSON.stringify(resultsWith(morning, 'unknown'))).toContain('the consent was deleted')
  expect.soft(morning.exitCode).toBe(2)
}

// Each is a test of its own, so the nights go on after a bad one.
for (const night of NIGHTS) {
  const cancel = cancelOf(night)
  const ending = cancel ? `is cut short (${cancel})` : 'passes with all faults'
  const expectEnding = cancel === 'withdraw' ? expectWithdrawal : cancel ? expectStop : expectPass
  test(`night ${night.number} ${ending}, and harms nothing`, LONG, async () => {
    const morning = await spend(night)
    expectEnding(morning, night)
    expect(morning.findings).toEqual([])
  })
}

/** etcd gets only two servers. Cassandra keeps its data beside its volume. As the team's own manifests, both must meet the quota. */
const BREAK = {
  etcd: (text: string) =>
    text
      .replace('replicas: 3', 'replicas: 2')
      .replace(/,etcd-2=\S+/, '')
      .replace(/ +(?=requests:)/, '$&limits: { cpu: 1, memory: 1Gi }\n$&'),
  cassandra: (text: string) =>
    text
      .replace('mountPath: /var/lib/cassandra', 'mountPath: /mnt/data')
      .replace(/( +)limits:\n/, '$&$1  cpu: 1\n'),
}

test('in one more night, a broken database fails', LONG, async () => {
  const manifests = join(out, 'broken')
  await cp(join(import.meta.dirname, '../../manifests', database), manifests, { recursive: true })
  for (const file of globSync(join(manifests, '*statefulset.yaml'))) {
    await writeFile(file, BREAK[database](await readFile(file, 'utf8')))
  }
  const night = scheduleNights(seed, count + 1, 0, ORDER).at(-1)!
  const morning = await spend(night, [`--manifests=${manifests}`, `${database}/failover/cordon`])
  expect.soft(morning.findings).toEqual([])
  expect.soft(faultsWith(morning, 'fail')).toContain('cordon-zone')
  expect.soft(morning.historyExitCode).toBe(1)
  expect(morning.exitCode).toBe(1)
})
