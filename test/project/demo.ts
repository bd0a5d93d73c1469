import { slug } from '../../lib/base/std/ids.ts'
import { declareScenario } from '../../lib/runner/project/collect.ts'
import { conductScenario, type ScenarioControl } from '../../lib/runner/worker/conduct.ts'
import { tearDownFile } from '../../lib/runner/worker/take-down.ts'
import { openRun, runOfFile } from '../../lib/runner/run/run.ts'
import type { ScenarioOptions } from '../../lib/base/model/scenario.ts'

/**
 * Declares a scenario for the supervisor's tests. It does the same as fixtures, but without them.
 * Its name comes from its title.
 */
export function demo(
  title: string,
  options: ScenarioOptions,
  body: (control: ScenarioControl) => Promise<void>,
): void {
  const runOf = async (file: string) => runOfFile(await openRun(), file)
  declareScenario(
    slug(title, 40),
    { title, ...options },
    {
      run: async (info, skip) => {
        await conductScenario(await runOf(info.file), info, (control) => body(forDemo(control)), {
          skip,
        })
      },
      endFile: async (file) => tearDownFile(await runOf(file), file),
    },
  )
}

/** A demo causes its faults without the fixtures, and all its evidence stands for checks. */
function forDemo(control: ScenarioControl): ScenarioControl {
  for (const name of control.info.options.faults ?? []) control.fault?.(name)()
  return { ...control, evidence: (item) => control.evidence({ examined: 1, ...item }) }
}

/** Cordons a node, with its undo in the journal. */
export async function cordon({ run }: ScenarioControl, node: string): Promise<void> {
  await run.journal.change(
    { action: `cordon node ${node}`, undo: { kind: 'set-unschedulable', node, value: false } },
    async () => {
      const body = await run.cluster.core.readNode({ name: node })
      if (body.spec) body.spec.unschedulable = true
      await run.cluster.core.replaceNode({ name: node, body })
    },
  )
}

/** Makes a ConfigMap, with its undo in the journal. */
export async function configMap(
  { run }: ScenarioControl,
  name: string,
  scope: 'scenario' | 'file' = 'scenario',
): Promise<void> {
  const { namespace } = run.target
  await run.journal.change(
    {
      scope,
      action: `create ConfigMap ${name}`,
      undo: {
        kind: 'delete-object',
        apiVersion: 'v1',
        objectKind: 'ConfigMap',
        namespace,
        name,
        awaitGone: true,
      },
    },
    () => run.cluster.core.createNamespacedConfigMap({ namespace, body: { metadata: { name } } }),
  )
}
