import { mkdtemp } from 'node:fs/promises'
import { onTestFinished } from 'vitest'
import type { ScenarioOptions } from '../../../../base/model/scenario.ts'
import type { ActiveFault } from '../../../../faults/active-fault.ts'
import { cordonNodes, openedEarly } from '../../../../faults/cordon-zone.ts'
import type { Fault, FaultPlan } from '../../../../faults/fault.ts'
import { maxSecondsOf } from '../../../../faults/node-programs.ts'
import { targetLike } from '../../../preflight/testing/target-like.ts'
import { createRun, type Run } from '../../../run/run.ts'
import { conductScenario } from '../../../worker/conduct.ts'
import { ScenarioContext } from '../../context.ts'
import { FileState } from '../../file-state.ts'
import { NO_SABOTAGE } from '../../seams.ts'
import { requireNeighboursBack } from '../await-neighbours.ts'
import { causeFault } from '../cause-fault.ts'
import { WatchedLists } from '../../../../cluster/kube/watch/watched-lists.ts'

/** The nodes of a bare API server have no machines, so a cordon stands in for their loss. */
export const OUTAGE: Fault<string, FaultPlan> = {
  name: 'zone-outage',
  does: 'takes a node away',
  hits: 'nodes',
  reach: 'zone',
  needs: [],
  calls: [],
  closesNodesBy: 'taint',
  trial: () => 'a1',
  plan: async (_view, node) => ({ subject: node, text: node, touches: [`node/${node}`] }),
  inject: async (context, { subject: name }) => ({
    changes: await cordonNodes(context, [{ name, wasUnschedulable: false }]),
  }),
  observe: async (context) => ({ text: '', data: { timerSeconds: maxSecondsOf(context) } }),
  endedEarly: (context, _plan, effect) => openedEarly(context, { nodes: [] }, effect),
  recovered: async () => undefined,
}

export function take(context: ScenarioContext, node: string, fault = OUTAGE): Promise<ActiveFault> {
  return causeFault(context, fault, node, async () => node)
}

/** Opens a run that ends with the test. */
export async function startRun({
  kubeconfig,
  context,
}: {
  readonly kubeconfig: string
  readonly context: string
}): Promise<Run> {
  const run = await createRun(await mkdtemp(kubeconfig), {
    format: 2,
    runId: '20260101-000000-k3f9',
    startedAt: '2026-01-01T00:00:00.000Z',
    startedAtEpochMs: Date.now(),
    seed: 's',
    target: targetLike({
      kind: 'kubeconfig',
      kubeconfig,
      context,
      namespace: 'runs',
      zones: [],
      capabilities: ['ec2', 'exec', 'outage'],
      scope: { nodeGroups: ['*'], maxBlastRadius: 3 },
    }),
    options: { tier: 'full', keep: false, manifests: {}, require: [] },
    selected: [],
    supervisor: { pid: 1, startTicks: '0', bootId: '' },
    clusterUid: '',
    lockKey: '',
    before: {},
  })
  onTestFinished(() => run.close())
  return run
}

/** Runs a scenario that deploys nothing, and returns its outcome. */
export async function conduct(
  run: Run,
  body: (context: ScenarioContext) => Promise<unknown>,
  more: Partial<ScenarioOptions> = {},
): Promise<string> {
  const file = 'scenarios/own/own.scenario.ts'
  const options = { tags: [], tier: 'full', faults: ['zone-outage'], ...more } as const
  await using lists = new WatchedLists(run.cluster)
  const newState = (): FileState =>
    Object.assign(new FileState(run, file, () => NO_SABOTAGE), { lists })
  const { outcome } = await conductScenario(
    run,
    { id: 'own/own/one', file, title: '', options },
    async (control) => {
      await using context = new ScenarioContext(control, newState())
      onTestFinished(async () => (await context.state.hub)?.[Symbol.asyncDispose]())
      await body(context)
      control.evidence({ check: 'ended', verdict: 'true', summary: '', examined: 1 })
    },
    {
      afterHeal: (control) => requireNeighboursBack(new ScenarioContext(control, newState())),
    },
  )
  return outcome
}
