/** What a user types, so that all that zonefall ships runs once. */
import { FAULT_NAMES } from '../../lib/base/model/built-in-faults.ts'

export interface Case {
  readonly name: string
  /** An estimate for an idle machine with two cores. */
  readonly minutes: number
  /** The folder of `examples/` in which the lines are typed. */
  readonly folder?: string
  /** Lines for a shell. Each must succeed. */
  readonly lines: readonly string[]
  /** The exit codes in the reports of its runs. Default: one run that passes. */
  readonly exitCodes?: readonly number[]
  /** The first cause of the trial that must fail. */
  readonly cause?: string
  /** What those reports must prove to have run, in the words of `shownBy`. */
  readonly shows: readonly string[]
}

export const HOLD_SECONDS = 10
const ONE_TRIAL = '--quick --zone us-east-1a'
const SAMPLES = 'node_modules/zonefall/manifests'
const WITHOUT_EC2 = '--target kubeconfig --context "$(kubectl config current-context)"'

const run = (args: string): string => `npx zonefall run ${args} --timers short`
const failingRun = (args: string): string => `${run(args)} || test $? = 1`
const labUp = (args: string): string[] => [
  `npx zonefall lab up --timers short ${args}`,
  'export KUBECONFIG="$(npx zonefall lab kubeconfig)"',
]
const examples = (folder: string, ...stems: readonly string[]): string[] =>
  stems.map((stem) => `example:${folder}/${stem}.scenario.ts`)
const COPY_FAULTS = 'cp "$SUITE"/scenarios/valkey/* scenarios/valkey/'

const FAULTS: readonly Case[] = [
  {
    name: 'every-fault',
    minutes: 33,
    lines: [COPY_FAULTS, run(`valkey/every-fault --hold ${HOLD_SECONDS}s`)],
    shows: ['driver:valkey', ...FAULT_NAMES.map((name) => `fault:${name}`)],
  },
  {
    name: 'without-ec2',
    minutes: 9,
    lines: [
      COPY_FAULTS,
      ...labUp('--network-policy --images valkey,kafka'),
      `npx zonefall init ${WITHOUT_EC2}`,
      'sh zonefall-setup.sh',
      `npx zonefall doctor ${WITHOUT_EC2}`,
      `npx zonefall run valkey/every-fault/zone-outage valkey/every-fault/zone-partition --hold ${HOLD_SECONDS}s ${WITHOUT_EC2}`,
      `npx zonefall run -f ${SAMPLES}/kafka ${ONE_TRIAL} ${WITHOUT_EC2}`,
      `npx zonefall cleanup ${WITHOUT_EC2}`,
    ],
    exitCodes: [0, 0],
    shows: ['fault:zone-outage', 'fault:zone-partition', 'driver:kafka'],
  },
]

const EXAMPLES: readonly Case[] = [
  {
    name: 'first-scenarios',
    minutes: 9,
    lines: [
      'npx zonefall list --suites',
      'npx zonefall completion bash | bash -n',
      'npx zonefall plan cassandra/faults',
      run('cassandra/rows cassandra/example cassandra/faults'),
      'npx zonefall report --history nights.ndjson',
    ],
    shows: ['driver:cassandra', ...examples('scenarios/cassandra', 'rows', 'example', 'faults')],
  },
  {
    name: 'runbooks',
    minutes: 7,
    lines: [run('cassandra/deleted-row cassandra/full-disk mysql/purged-logs')],
    shows: examples(
      'scenarios',
      'cassandra/deleted-row',
      'cassandra/full-disk',
      'mysql/purged-logs',
    ),
  },
  {
    name: 'own-loads',
    minutes: 7,
    lines: [run('mysql/orders mysql/kysely cassandra/orders')],
    shows: [
      'driver:mysql',
      ...examples('scenarios', 'mysql/orders', 'mysql/kysely', 'cassandra/orders'),
    ],
  },
  {
    name: 'etcd-scenarios',
    minutes: 7,
    lines: [run(`etcd/delay etcd/drain etcd/rollout etcd/shift --hold ${HOLD_SECONDS}s`)],
    shows: ['driver:etcd', ...examples('scenarios/etcd', 'delay', 'drain', 'rollout', 'shift')],
  },
  {
    name: 'network-policy',
    minutes: 3,
    lines: [...labUp('--network-policy --images valkey'), run('valkey/policy')],
    shows: examples('scenarios/valkey', 'policy'),
  },
  {
    name: 'operator',
    minutes: 8,
    lines: [run(`orders/each-zone ${ONE_TRIAL}`)],
    shows: examples('scenarios/orders', 'each-zone'),
  },
  {
    name: 'dump',
    minutes: 6,
    lines: [
      'cp "$SUITE"/with-load/* .',
      run(`patroni-sync/each-zone ${ONE_TRIAL} --hold 70s --rate 150 --size 128Mi`),
      'grep -q orders.load.ts reports/latest/report.json',
    ],
    shows: ['driver:postgresql', ...examples('scenarios/patroni-sync', 'each-zone')],
  },
  {
    name: 'own-driver',
    minutes: 3,
    folder: 'etcd',
    lines: [run(ONE_TRIAL)],
    shows: ['trial:outage/outage', ...examples('etcd/scenarios/etcd', 'each-zone')],
  },
  {
    name: 'mended-shop',
    minutes: 11,
    folder: 'shop',
    lines: ['node build.ts', run(`mended ${ONE_TRIAL}`)],
    shows: examples('shop/scenarios/mended', 'standby', 'each-zone'),
  },
  {
    name: 'hanging-shop',
    minutes: 8,
    folder: 'shop',
    lines: ['node build.ts', failingRun('hanging --quick')],
    exitCodes: [1],
    shows: examples('shop/scenarios/hanging', 'each-zone'),
  },
]

const TRIALS: readonly Case[] = [
  {
    name: 'chart',
    minutes: 4,
    lines: ['npx zonefall survey -f charts/payments', failingRun('-f charts/payments')],
    exitCodes: [1],
    cause: 'async-commits',
    shows: ['trial:partition/partition'],
  },
  {
    name: 'ring-partition',
    minutes: 9,
    lines: [run(`-f ${SAMPLES}/cassandra-zone-aware --partition ${ONE_TRIAL}`)],
    shows: ['trial:extraPartition/partition'],
  },
  {
    name: 'headroom',
    minutes: 15,
    lines: [run(`-f ${SAMPLES}/etcd --zone us-east-1a --headroom --quick`)],
    shows: ['trial:headroom/headroom'],
  },
  {
    name: 'galera',
    minutes: 5,
    lines: [run(`-f ${SAMPLES}/galera --partition ${ONE_TRIAL}`)],
    shows: ['driver:mysql', 'trial:partition/partition'],
  },
  {
    name: 'valkey-cluster',
    minutes: 4,
    lines: [failingRun(`-f ${SAMPLES}/valkey-cluster`)],
    exitCodes: [1],
    cause: 'async-commits',
    shows: ['driver:valkey-cluster'],
  },
  {
    name: 'existing-and-copy',
    minutes: 5,
    lines: [
      ...labUp('--images etcd'),
      'kubectl create namespace shop',
      `kubectl -n shop apply -f ${SAMPLES}/etcd`,
      'kubectl -n shop rollout status statefulset etcd --timeout 5m',
      run(`--existing shop/etcd ${ONE_TRIAL}`),
      'npx zonefall plan --copy-of shop/etcd --context "$(kubectl config current-context)" --save copy',
      'npx zonefall lab down',
      run(`-f copy ${ONE_TRIAL}`),
    ],
    exitCodes: [0, 0],
    shows: ['trial:outage/outage'],
  },
  {
    name: 'sick-zone-and-second-failure',
    minutes: 18,
    lines: [run(`-f ${SAMPLES}/mongodb --sick-zone --second-failure ${ONE_TRIAL}`)],
    shows: [
      'driver:mongodb',
      ...['packet-loss', 'link-cut', 'hung-volumes'].map((name) => `trial:sickZone/${name}`),
      ...['restart', 'empty-disks'].map((name) => `trial:secondFailure/${name}`),
    ],
  },
  {
    name: 'zonal-shift',
    minutes: 3,
    lines: [run('etcd/each-zone/zonal-shift --zonal-shift')],
    shows: ['trial:zonalShift/zonal-shift'],
  },
]

export const CASES: readonly Case[] = [...EXAMPLES, ...TRIALS, ...FAULTS]

/** The long tests that follow a page of the manual with the installed package, and the commands that only they type. */
export const PAGE_TESTS: Readonly<Record<string, readonly string[]>> = {
  'test/commands/nightly-workflow.long.lab.test.ts': [],
  'fixtures/cassandra/migration/migrate-page.long.lab.test.ts': ['migrate'],
}
