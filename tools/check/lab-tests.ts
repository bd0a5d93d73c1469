import { globSync } from 'node:fs'

/** A file of tests that need the lab's software. */
export interface LabTest {
  readonly file: string
  /**
   * `ci` runs in `npm run check`. `release` runs in every release check, and when a change selects
   * it. `long` runs in the long suites, and `on-demand` only if a filter of `npm run long` matches it.
   */
  readonly tier: 'ci' | 'release' | 'long' | 'on-demand'
  /** An estimate for an idle machine with two cores. */
  readonly seconds: number
}

const USUAL_SECONDS = { ci: 15, long: 600 }

/** A `*.lab.test.ts` runs in CI, unless it is named here. These boot a lab, compile Go or build an image. */
export const NOT_IN_CI: Readonly<Record<string, number>> = {
  'lab/cli/try-kernel.lab.test.ts': 15,
  'lab/cli/up.lab.test.ts': 45,
  'lab/cluster/ebs-driver.lab.test.ts': 50,
  'lab/daemon/lab.lab.test.ts': 150,
  'lab/machine/held-disks.alone.lab.test.ts': 30,
  'lab/machine/unified-machine.lab.test.ts': 20,
  'lab/network/network-acl.lab.test.ts': 90,
  'lab/registry/real-images.lab.test.ts': 25,
  'lab/network/network-policy.lab.test.ts': 90,
  'lab/registry/load-image.lab.test.ts': 20,
  'lib/cluster/kube/watch/hub.lab.test.ts': 40,
  'lib/cluster/kube/yaml/read-as-kubectl.lab.test.ts': 30,
  'lib/runner/scenario/deployment/never-ready.lab.test.ts': 50,
  'lib/runner/scenario/deployment/start-placement.lab.test.ts': 30,
  'lib/runner/scenario/pods/zone-of-pod.lab.test.ts': 40,
  'lib/cluster/scheduling/expected-reasons.lab.test.ts': 30,
  'lib/cluster/scheduling/pod-requests.lab.test.ts': 20,
  'lib/cluster/scheduling/scheduler-wordings.lab.test.ts': 15,
  'lib/runner/supervisor/prove-isolation.lab.test.ts': 100,
  'lib/cluster/targets/lab.lab.test.ts': 40,
  'test/commands/migrate.lab.test.ts': 130,
  'test/defects/list.sabotage.lab.test.ts': 220,
  'test/runs/agents.lab.test.ts': 100,
  'test/runs/beside.lab.test.ts': 45,
  'test/runs/broken-lab.lab.test.ts': 50,
  'test/runs/cluster-access.lab.test.ts': 50,
  'test/runs/large-cluster.lab.test.ts': 60,
  'test/runs/stopped.lab.test.ts': 130,
  'test/own-load/fill.lab.test.ts': 40,
  'test/under-load/busy.alone.lab.test.ts': 230,
  'test/under-load/filled.alone.lab.test.ts': 230,
  'test/under-load/rate.alone.lab.test.ts': 220,
  'tools/package.alone.lab.test.ts': 220,
}

/** Files of CI and of the long suites that take more or less than the usual time. */
export const SECONDS: Readonly<Record<string, number>> = {
  'lib/runner/preflight/preflight.lab.test.ts': 90,
  'lib/runner/run/run-lease.lab.test.ts': 45,
  'lib/runner/scenario/deployment/strangers.lab.test.ts': 80,
  'lib/runner/supervisor/restore-runs.lab.test.ts': 25,
  'lib/runner/undo/undo.lab.test.ts': 30,
  'test/commands/eks-access.lab.test.ts': 30,
  'test/commands/eks.lab.test.ts': 225,
  'test/crash/crash.lab.test.ts': 140,
  'test/runs/company-rules.lab.test.ts': 25,
  'test/placement/placement.lab.test.ts': 40,
  'test/runs/interrupted.lab.test.ts': 60,
  'test/runs/missing-await.lab.test.ts': 45,
  'test/runs/own-assertions.lab.test.ts': 35,
  'test/runs/run-folder.lab.test.ts': 35,
  'test/runs/secrets.lab.test.ts': 40,
  'test/runs/supervisor.lab.test.ts': 175,
  'test/runs/vitest-habits.lab.test.ts': 20,
  'test/verdicts/lost-writes.lab.test.ts': 180,

  'fixtures/cassandra/migration/migrate-page.long.lab.test.ts': 600,
  'lib/cli/init/limits.long.lab.test.ts': 20,
  'lib/databases/cassandra/driver/guarded-node.long.lab.test.ts': 70,
  'lib/databases/cassandra/driver/storage.long.lab.test.ts': 25,
  'lib/databases/etcd/driver/driver.long.lab.test.ts': 10,
  'lib/databases/kafka/driver/driver.long.lab.test.ts': 105,
  'lib/databases/mongodb/driver/driver.long.lab.test.ts': 50,
  'lib/databases/mongodb/driver/storage.long.lab.test.ts': 10,
  'lib/databases/mysql/driver/limits.long.lab.test.ts': 50,
  'lib/databases/mysql/driver/storage.long.lab.test.ts': 15,
  'lib/databases/postgresql/driver/commit-wait.long.lab.test.ts': 10,
  'lib/databases/postgresql/driver/kept-log.long.lab.test.ts': 15,
  'lib/databases/postgresql/driver/storage.long.lab.test.ts': 15,
  'lib/databases/queries.long.lab.test.ts': 50,
  'lib/databases/valkey-cluster/driver/driver.long.lab.test.ts': 55,
  'lib/databases/valkey/driver/driver.long.lab.test.ts': 20,
  'lib/faults/new-node.long.lab.test.ts': 20,
  'lib/runner/scenario/faults/outage-guard.long.lab.test.ts': 20,
  'test/autoscalers/cluster-autoscaler.long.lab.test.ts': 570,
  'test/autoscalers/room.long.lab.test.ts': 20,
  'test/commands/autoscalers.long.lab.test.ts': 120,
  'test/commands/existing-losses.long.lab.test.ts': 240,
  'test/commands/nightly-workflow.long.lab.test.ts': 900,
  'test/commands/other-clusters.long.lab.test.ts': 30,
  'test/nights/nights.long.lab.test.ts': 1200,
  'test/own-load/receipts.long.lab.test.ts': 100,
  'test/own-load/sql.long.lab.test.ts': 85,
  'test/own-load/transactions.long.lab.test.ts': 30,
  'test/own-load/values.long.lab.test.ts': 50,
  'test/post-mortems/post-mortems.long.lab.test.ts': 900,
}

/**
 * The long tests that don't fit into the nine hours of the long suites. No schedule runs them. Most
 * are the only test of their feature on real components, so run them after a change to it.
 */
export const ON_DEMAND: Readonly<Record<string, number>> = {
  'fixtures/cassandra/migration/legacy-ring.long.lab.test.ts': 600,
  'fixtures/cassandra/migration/migrate-mistakes.long.lab.test.ts': 240,
  'lab/artifacts/cassandra-5.long.lab.test.ts': 90,
  'lab/artifacts/seed-containerd.long.lab.test.ts': 60,
  'lab/auto-scaling/replacement.long.lab.test.ts': 180,
  'lib/cluster/kube/client/live-kubeconfig.long.lab.test.ts': 50,
  'lib/cluster/scheduling/scheduler-wordings.long.lab.test.ts': 30,
  'lib/databases/cassandra/fixes.long.lab.test.ts': 60,
  'lib/databases/etcd/fixes.long.lab.test.ts': 15,
  'lib/databases/kafka/fixes.long.lab.test.ts': 25,
  'lib/databases/mongodb/driver/promote.long.lab.test.ts': 30,
  'lib/databases/mongodb/fixes.long.lab.test.ts': 15,
  'lib/databases/mysql/fixes.long.lab.test.ts': 85,
  'lib/databases/mysql/moco.long.lab.test.ts': 30,
  'lib/databases/mysql/tutorial.long.lab.test.ts': 90,
  'lib/databases/postgresql/fixes.long.lab.test.ts': 35,
  'lib/databases/valkey-cluster/fixes.long.lab.test.ts': 10,
  'lib/databases/valkey/driver/promote.long.lab.test.ts': 170,
  'lib/databases/valkey/fixes.long.lab.test.ts': 25,
  'lib/runner/supervisor/kept-deployment.long.lab.test.ts': 20,
  'test/autoscalers/auto-mode.long.lab.test.ts': 900,
  'test/autoscalers/karpenter.long.lab.test.ts': 1320,
  'test/aws-cli/setup.long.lab.test.ts': 300,
  'test/commands/beside-others.long.lab.test.ts': 240,
  'test/commands/eks-page.long.lab.test.ts': 740,
  'test/commands/existing-unharmed.long.lab.test.ts': 1200,
  'test/commands/install-operator.long.lab.test.ts': 300,
  'test/commands/lab-shape.long.lab.test.ts': 300,
  'test/commands/migrate-checks.long.lab.test.ts': 360,
  'test/commands/migrate-killed.long.lab.test.ts': 240,
  'test/commands/migrate-stand-ins.long.lab.test.ts': 240,
  'test/commands/migrate-undone.long.lab.test.ts': 180,
  'test/commands/operator.long.lab.test.ts': 900,
  'test/commands/ordinary-cluster.long.lab.test.ts': 900,
  'test/commands/ordinary-eks.long.lab.test.ts': 100,
  'test/commands/plan.long.lab.test.ts': 360,
  'test/commands/public-address.long.lab.test.ts': 180,
  'test/commands/resume.long.lab.test.ts': 85,
  'test/commands/smoke-tier-skips.long.lab.test.ts': 420,
  'test/commands/vitest-runs.long.lab.test.ts': 120,
  'test/moco/moco.long.lab.test.ts': 330,
  'test/neighbours/observer.long.lab.test.ts': 720,
  'test/on-call/on-call.long.lab.test.ts': 1500,
  'test/own-load/examples.long.lab.test.ts': 170,
  'test/own-load/fill-room.long.lab.test.ts': 180,
  'test/own-load/read-cost.long.lab.test.ts': 60,
  'test/placement/placement.long.lab.test.ts': 300,
  'test/runs/authors-slips.long.lab.test.ts': 220,
  'test/runs/copy.long.lab.test.ts': 660,
  'test/runs/fault-timer.long.lab.test.ts': 1200,
  'test/runs/faults.long.lab.test.ts': 480,
  'test/runs/frozen-zone.long.lab.test.ts': 240,
  'test/runs/isolated-zone.long.lab.test.ts': 720,
  'test/runs/login.long.lab.test.ts': 660,
  'test/runs/printed-command.long.lab.test.ts': 1110,
  'test/runs/shared.long.lab.test.ts': 180,
  'test/runs/sick-zone.long.lab.test.ts': 780,
  'test/runs/slow-faults.long.lab.test.ts': 150,
  'test/runs/switchover.long.lab.test.ts': 900,
  'test/runs/unkind.long.lab.test.ts': 300,
  'test/runs/zonal-shift.long.lab.test.ts': 130,
  'test/signals/signals.long.lab.test.ts': 900,
  'test/slow-replica/slow-replica.long.lab.test.ts': 240,
  'test/under-load/ring.long.lab.test.ts': 840,
  'tools/old-kubernetes/default-run.long.lab.test.ts': 600,
  'tools/release.long.lab.test.ts': 600,
}

/** All files of lab tests, except the known verdicts, the breadth suite and the guest's. */
export function labTests(root: string): LabTest[] {
  return globSync('{lib,lab,fixtures,test,tools}/**/*.lab.test.ts', { cwd: root })
    .filter((file) => !/\.(verdicts|breadth|guest)\.lab\.test\.ts$/.test(file))
    .toSorted()
    .map((file) => {
      const seconds = NOT_IN_CI[file]
      if (seconds !== undefined) return { file, tier: 'release', seconds }
      if (file in ON_DEMAND) return { file, tier: 'on-demand', seconds: ON_DEMAND[file]! }
      const tier = file.endsWith('.long.lab.test.ts') ? 'long' : 'ci'
      return { file, tier, seconds: SECONDS[file] ?? USUAL_SECONDS[tier] }
    })
}

/** The time that these files take when two run at once. */
export function secondsInPairs(tests: readonly LabTest[]): number {
  const each = tests.map(({ seconds }) => seconds)
  return Math.max(each.reduce((sum, seconds) => sum + seconds, 0) / 2, ...each)
}
