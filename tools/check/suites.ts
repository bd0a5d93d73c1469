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
const PLACEMENT = 'test/placement/'
const PREFLIGHT = 'lib/runner/preflight/'
const MIGRATION = ['test/commands/migrate', 'fixtures/cassandra/migration/']
const EXISTING = 'test/runs/existing'
const ON_CALL = 'test/on-call/'

/** Every lab test, with those that cross the most code first. */
export const EVERYTHING: readonly string[] = [TRIAL, CRASH, PINS, '']

/**
 * The suites that a change in a folder can break, the likeliest first. A folder also selects the lab
 * tests inside it. The longest key that begins a path is its row. Many lab tests start the command
 * line, so the graph of imports can't replace this table.
 */
export const SUITES: Readonly<Record<string, readonly string[]>> = {
  'lib/traffic/agent/': ['test/runs/agents', TRIAL, SABOTAGE],
  'lib/cluster/aws/': [EKS, CRASH, 'lib/runner/undo/', 'test/commands/migrate', 'test/aws-cli/'],
  'lib/verdict/checkers/': [TRIAL, SABOTAGE],
  'lib/verdict/judge/': [TRIAL, SABOTAGE],
  'lib/cli/': [PINS, COMMANDS, RUNS, PACKAGE, 'test/aws-cli/'],
  'lib/runner/config/': [PINS, COMMANDS, PACKAGE],
  'lib/databases/': [
    TRIAL,
    SABOTAGE,
    SURVEY,
    'lib/discovery/existing/',
    'test/slow-replica/',
    'test/moco/',
    'fixtures/',
  ],
  'lib/traffic/driver-test/': ['lib/databases/', PACKAGE],
  'lib/traffic/driver/': [TRIAL, PACKAGE, 'test/runs/agents', 'lib/databases/', 'test/runs/login'],
  'lib/discovery/copy/': [],
  'lib/discovery/existing/': [EXISTING, 'test/commands/existing'],
  'lib/faults/': [
    CRASH,
    TRIAL,
    'lib/runner/scenario/faults/',
    RUNS,
    EKS,
    ON_CALL,
    'test/signals/',
    'test/post-mortems/',
  ],
  'lib/cluster/kube/': EVERYTHING,
  'lib/cluster/manifests/': [PREFLIGHT, 'lib/runner/scenario/deployment/', RUNS, TRIAL],
  'lib/migrate/': MIGRATION,
  'lib/cli/migrate/': MIGRATION,
  'lib/databases/cassandra/migration/': MIGRATION,
  'lib/base/model/': EVERYTHING,
  'lib/runner/plan/': [COMMANDS, PINS],
  'lib/runner/preflight/': [COMMANDS, EXISTING],
  'lib/cluster/probes/': [TRIAL, PREFLIGHT, 'lib/runner/scenario/', RUNS],
  'lib/runner/project/': [PINS, COMMANDS, PACKAGE],
  'lib/discovery/lab-shape/': [TRIAL, PLACEMENT, COMMANDS],
  'lib/discovery/recognition/': [SURVEY, TRIAL, 'lib/discovery/existing/'],
  'lib/report/': [PINS, RUNS],
  'lib/runner/results/': [TRIAL, PINS, RUNS],
  'lib/discovery/rules/': [SURVEY, PLACEMENT, TRIAL, COMMANDS],
  'lib/runner/run/': [CRASH, 'lib/runner/undo/', 'lib/runner/supervisor/', PINS, RUNS],
  'lib/runner/scenario/': [TRIAL, RUNS, SABOTAGE, ON_CALL, 'test/neighbours/'],
  'lib/runner/scenario/fill/': ['test/under-load/filled', 'test/own-load/fill', TRIAL],
  'lib/cluster/scheduling/': [
    PLACEMENT,
    PREFLIGHT,
    'lib/runner/scenario/deployment/',
    'test/runs/cluster-access',
    'test/autoscalers/',
  ],
  'lib/discovery/server-config/': [SURVEY, TRIAL, 'lib/discovery/existing/'],
  'lib/base/std/': EVERYTHING,
  'lib/runner/supervisor/': ['test/runs/supervisor', 'test/runs/stopped', CRASH, RUNS, PINS],
  'lib/discovery/survey/': [SURVEY, COMMANDS],
  'lib/cluster/targets/': [EKS, TRIAL, COMMANDS],
  'lib/discovery/topology/': [SURVEY, PLACEMENT, TRIAL, 'lib/discovery/existing/', COMMANDS],
  'lib/runner/undo/': [CRASH, 'lib/runner/supervisor/', PINS, RUNS],
  'lib/base/wording/': [PINS, RUNS],
  'lib/verdict/': [TRIAL, PINS, RUNS, SABOTAGE],
  'lib/runner/worker/': [RUNS, PINS, PACKAGE],
  'lib/traffic/workloads/': [TRIAL, 'test/runs/agents'],

  'lab/': ['lab/daemon/', EKS, CRASH, 'lab/', 'lib/cluster/targets/'],
  'fixtures/': [PINS, TRIAL, RUNS, PACKAGE, SABOTAGE],
  'scenarios/': [PINS, SABOTAGE, TRIAL],
  'manifests/': [PREFLIGHT, TRIAL, COMMANDS, SABOTAGE],
  'examples/': [PACKAGE, 'lib/databases/etcd/'],

  'test/': ['test/', PREFLIGHT, 'lib/'],
  'test/autoscalers/': [],
  'test/breadth/': [],
  'test/commands/': [],
  'test/crash/': [],
  'test/defects/': [],
  'test/matchers/': [],
  'test/mutants/': [],
  'test/neighbours/': [],
  'test/nights/': [],
  'test/on-call/': [],
  'test/own-load/': [],
  'test/placement/': [],
  'test/post-mortems/': [],
  'test/releases/': [],
  'test/replays/': [],
  'test/benches/large-cluster/': ['test/runs/large-cluster'],
  'test/runs/': [],
  'test/under-load/': [],
  'test/signals/': [],
  'test/topology/': [],
  'test/verdicts/': [],
  'tools/': [PACKAGE],
  'tools/bench/': [],
  'tools/cgroup-v2/': [],
  'tools/check/': [],
  'tools/findings/': [],
  'tools/long-checks/': [],
  'tools/old-kubernetes/': [],

  '.ci/': [],
  '.devcontainer/': [],
  '.github/': [],
  'contributing/': [],
  'docs/': [],
  'reports/': [],
  '.dockerignore': [],
  '.gitattributes': [],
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
