// A suite is the beginning of the paths of some lab tests.
const CRASH = 'test/crash/'
const TRIAL = 'test/verdicts/'
const PINS = 'test/releases/'
const RUNS = 'test/runs/'
const COMMANDS = 'test/commands/'
const EKS = 'test/commands/eks'
const SURVEY = 'test/commands/survey'
const SABOTAGE = 'test/defects/'
const PACKAGE = 'tools/package'
const PREFLIGHT = 'lib/preflight/'
const EXISTING = 'test/runs/existing'

/** Every lab test, with those that cross the most code first. */
export const EVERYTHING: readonly string[] = [TRIAL, CRASH, PINS, '']

/**
 * The suites that a change in a folder can break, the likeliest first. A folder also selects the lab
 * tests inside it. The longest key that begins a path is its row. Many lab tests start the command
 * line, so the graph of imports can't replace this table.
 */
export const SUITES: Readonly<Record<string, readonly string[]>> = {
  'lib/agent/': ['test/runs/agents', TRIAL, SABOTAGE],
  'lib/aws/': [EKS, CRASH, 'lib/undo/', 'test/commands/migrate'],
  'lib/checkers/': [TRIAL, SABOTAGE],
  'lib/cli/': [PINS, COMMANDS, RUNS, PACKAGE],
  'lib/config/': [PINS, COMMANDS, PACKAGE],
  'lib/databases/': [TRIAL, SABOTAGE, SURVEY, 'lib/existing/', 'test/slow-replica/'],
  'lib/driver-test/': ['lib/databases/', PACKAGE],
  'lib/driver/': [TRIAL, PACKAGE, 'test/runs/agents', 'lib/databases/'],
  'lib/existing/': [EXISTING, 'test/commands/existing'],
  'lib/faults/': [CRASH, TRIAL, 'lib/scenario/faults/', RUNS, EKS],
  'lib/kube/': EVERYTHING,
  'lib/manifests/': [PREFLIGHT, 'lib/scenario/deployment/', RUNS, TRIAL],
  'lib/migrate/': ['test/commands/migrate', 'lib/databases/cassandra/migration/'],
  'lib/model/': EVERYTHING,
  'lib/plan/': [COMMANDS, PINS],
  'lib/preflight/': [COMMANDS, EXISTING],
  'lib/probes/': [TRIAL, PREFLIGHT, 'lib/scenario/', RUNS],
  'lib/project/': [PINS, COMMANDS, PACKAGE],
  'lib/recognition/': [SURVEY, TRIAL, 'lib/existing/'],
  'lib/report/': [PINS, RUNS],
  'lib/results/': [TRIAL, PINS, RUNS],
  'lib/rules/': [SURVEY, TRIAL, COMMANDS],
  'lib/run/': [CRASH, 'lib/undo/', 'lib/supervisor/', PINS, RUNS],
  'lib/scenario/': [TRIAL, RUNS, SABOTAGE],
  'lib/scheduling/': [PREFLIGHT, 'lib/scenario/deployment/', 'test/runs/cluster-access'],
  'lib/server-config/': [SURVEY, TRIAL, 'lib/existing/'],
  'lib/std/': EVERYTHING,
  'lib/supervisor/': ['test/runs/supervisor', CRASH, RUNS, PINS],
  'lib/survey/': [SURVEY, COMMANDS],
  'lib/targets/': [EKS, TRIAL, COMMANDS],
  'lib/topology/': [SURVEY, TRIAL, 'lib/existing/', COMMANDS],
  'lib/undo/': [CRASH, 'lib/supervisor/', PINS, RUNS],
  'lib/verdict/': [TRIAL, PINS, RUNS, SABOTAGE],
  'lib/worker/': [RUNS, PINS, PACKAGE],
  'lib/workloads/': [TRIAL, 'test/runs/agents'],

  'lab/': ['lab/daemon/', EKS, CRASH, 'lab/', 'lib/targets/', 'tools/cgroup-v2/'],
  'fixtures/': [PINS, TRIAL, RUNS, PACKAGE, SABOTAGE],
  'scenarios/': [PINS, SABOTAGE, TRIAL],
  'manifests/': [PREFLIGHT, TRIAL, COMMANDS, SABOTAGE],
  'examples/': [PACKAGE, 'lib/databases/etcd/'],

  'test/': ['test/', PREFLIGHT, 'lib/'],
  'test/commands/': [],
  'test/crash/': [],
  'test/defects/': [],
  'test/mutants/': [],
  'test/releases/': [],
  'test/replays/': [],
  'test/runs/': [],
  'test/topology/': [],
  'test/verdicts/': [],
  'tools/': [PACKAGE],
  'tools/cgroup-v2/': [],
  'tools/check/': [],
  'tools/release-check/': [],

  '.ci/': [],
  'bench/': [],
  'docs/': [],
  'findings/': [],
  'reports/': [],
  '.gitignore': [],
  '.oxfmtrc.json': [],
  'knip.config.ts': [],
  'oxlint.config.ts': [],
  'vitest.config.ts': [],
  'package.json': [PACKAGE, ...EVERYTHING],
  'package-lock.json': [PACKAGE, ...EVERYTHING],
  'tsconfig.json': [PACKAGE],
  'vitest.lab.config.ts': EVERYTHING,
}
