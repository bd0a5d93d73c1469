import type { KnipConfig } from 'knip'

/** A `!` marks what users run. Most entries are started by their path, so no import shows them. */
export default {
  entry: [
    'lib/cli/{bin.js,main.ts,scenario-runner.ts}!',
    'lib/cli/vitest/{plugin,main,test-file,file-run}.ts!',
    'lib/runner/config/define-config.ts!',
    'lib/traffic/{driver/index,driver-test/index,agent/main}.ts!',
    'lib/databases/*/driver/{index,operation-client}.ts!',
    'lib/traffic/driver/http/driver.ts!',
    'lib/faults/{freeze,isolate}-node.ts!',
    'lib/runner/worker/vitest.scenarios.*.ts!',
    'lib/runner/worker/vitest-for-scenarios.ts!',
    'lib/runner/worker/assertions/node-assert{,-strict}.ts!',
    'lab/{cli,daemon,artifacts}/main.ts!',
    'lab/cli/print-images.ts!',
    'fixtures/index.ts!',
    'scenarios/**/*.scenario.ts!',
    '**/*.test.ts',
    '**/*.{scenario,load}.ts',
    '**/zonefall.config.ts',
    'examples/etcd/driver.ts',
    'examples/shop/{build,hanging,mended}.ts',
    'fixtures/testing/released.ts',
    'tools/bench/**/*.ts',
    'test/matchers/*.cases.ts',
    'test/{api-servers,crash/{main,crash-preload},releases/record-release,releases/choices}.ts',
    'test/{replays/{record,recorder,record-scenario,scenario-recorder},mutants/{main,try-mutants}}.ts',
    'test/defects/cassandra/unchecked-migration.ts',
    'test/benches/{supervise,demo-process,hold-lease,kill-preload,switch-around,small-operator-pod}.ts',
    'tools/{night,check/list-slow-tests,check/docs,check/compile-recipes,check/progress-reporter,cgroup-v2/{make-disk,serve-calls}}.ts',
    'lab/{scheduler/testing/serve,testing/machine-on-v2}.ts',
    'lib/traffic/agent/testing/cassandra-agent.ts',
  ],
  project: [
    '{lib,lab,fixtures,scenarios}/**/*.{ts,js}!',
    '!**/testing/**!',
    '{test,tools,examples}/**/*.ts',
  ],
  vitest: { config: ['vitest.config.ts', 'vitest.lab.config.ts'] },
  ignoreExportsUsedInFile: true,
  // The test of the package runs it by name.
  ignoreDependencies: ['publint'],
  // They are programs of the system, not of packages.
  exclude: ['binaries'],
} satisfies KnipConfig
