import { join } from 'node:path'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { createReporter } from '../../lib/report/terminal.ts'
import { exit } from '../../lib/base/std/exit.ts'
import { eksTarget } from '../../lib/cluster/targets/eks.ts'
import { kubeconfigTarget } from '../../lib/cluster/targets/kubeconfig.ts'
import { labTarget } from '../../lib/cluster/targets/lab.ts'
import type { StartedTarget, Target } from '../../lib/cluster/targets/target.ts'
import { collectScenarios } from '../../lib/runner/project/collect.ts'
import { Interrupts } from '../../lib/runner/supervisor/interrupts.ts'
import { runOptionsSchema } from '../../lib/runner/run/records.ts'
import { selectScenarios } from '../../lib/runner/project/select.ts'
import { superviseRun } from '../../lib/runner/supervisor/supervisor.ts'
import { createOwnNamespace } from './own-namespace.ts'
import { LAB } from './restricted-access.ts'
import '../setup.ts'

/**
 * A supervisor in its own process, for tests to kill. It runs the scenarios of `project/`.
 * Arguments: kubeconfig, context, namespace, out, JSON of RunOptions, filters. For a running lab,
 * pass `lab` in place of the kubeconfig, and its name in place of the context. If AWS_REGION is
 * set, the cluster counts as EKS. The exit code is the run's, or 99 with the error on stderr.
 */
const [kubeconfig = '', context = '', namespace = '', out = '', options = '{}', ...filters] =
  process.argv.slice(2)
const root = join(import.meta.dirname, '../project')

try {
  const known = await collectScenarios(root)
  const interrupts = new Interrupts()
  interrupts.listen((reason) => console.log(`interrupt ${reason}`))
  const { dir, summary } = await superviseRun({
    target:
      kubeconfig === 'lab'
        ? labTarget({ namespace, keep: true, name: context, timers: 'short' })
        : await unguarded({ kubeconfig, context, namespace }),
    selected: selectScenarios(known, { filters, tier: 'full', tags: [] }),
    seed: 'test',
    out,
    root,
    interrupts,
    reporter: createReporter({ stream: process.stdout, isTTY: false }),
    options: runOptionsSchema.parse({
      tier: 'full',
      keep: false,
      manifests: {},
      require: [],
      ...runOptionsSchema.partial().parse(JSON.parse(options)),
    }),
  })
  console.log(`dir ${dir}\n${summary.verdictText}`)
  exit(summary.exitCode)
} catch (error) {
  console.error(error)
  exit(99)
}

/** A cluster that belongs to the tests, so it needs no consent and no namespace for one. */
async function unguarded(
  options: Parameters<typeof kubeconfigTarget>[0] & {
    readonly kubeconfig: string
    context: string
  },
): Promise<Target> {
  const make = process.env['AWS_REGION'] === undefined ? kubeconfigTarget : eksTarget
  const { rules: _rules, ...target } = await make(options)
  await createOwnNamespace(await Cluster.connect(options))
  return { ...target, start: async (how) => withClusterArn(await target.start(how)) }
}

/** A guarded run learns the ARN from its preflight. */
function withClusterArn(started: StartedTarget): StartedTarget {
  const { aws } = started.description
  if (!aws) return started
  const clusterArn = `arn:aws:eks:${LAB.region}:${LAB.accountId}:cluster/${LAB.clusterName}`
  return { ...started, description: { ...started.description, aws: { ...aws, clusterArn } } }
}
