import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { vi } from 'vitest'
import type { FaultName } from '../../lib/base/model/built-in-faults.ts'
import { FAULT_NAMES } from '../../lib/base/model/built-in-faults.ts'
import { faultsOf } from '../../lib/base/model/fault-events.ts'
import type { Evidence } from '../../lib/base/model/scenario.ts'
import type { TimelineEvent } from '../../lib/base/model/timeline.ts'
import type { Fault, FaultPlan } from '../../lib/faults/fault.ts'
import { FaultEvents } from '../../lib/runner/run/fault-events.ts'
import { Timeline } from '../../lib/runner/run/timeline.ts'
import { causeFault } from '../../lib/runner/scenario/faults/cause-fault.ts'
import type { EarlyEnd } from '../../lib/runner/scenario/faults/early-end.ts'
import { NO_SABOTAGE } from '../../lib/runner/scenario/seams.ts'
import { endedBy } from '../../lib/runner/worker/outcome.ts'
import { demandsOf } from '../../lib/runner/run/demands.ts'
import { judgeScenario } from '../../lib/verdict/scenario/judge-scenario.ts'
import type { ScenarioLoad } from '../../lib/verdict/scenario/record.ts'
import type { RemoteAgent } from '../../lib/traffic/agent/remote/remote-agent.ts'
import { onVirtualClock } from './frame.ts'
import { MadeUpCluster, standIn } from './made-up-cluster.ts'

export const SCENARIO = 'db/file/one'

export const seconds = (count: number) =>
  new Promise((resolve) => setTimeout(resolve, count * 1000))

interface Steps extends Partial<Fault<undefined, FaultPlan>> {
  readonly limitSeconds?: number
  readonly guard?: (early: EarlyEnd) => void
}

/** The real records, heals and events of faults, on a made-up cluster. Only guards and API calls are left out. */
export class Stage extends MadeUpCluster {
  readonly events: TimelineEvent[] = []
  readonly endings: (() => unknown)[] = []
  readonly loads: (() => ScenarioLoad)[] = []
  readonly undos: (() => unknown)[] = []
  readonly timeline: Timeline
  /** What a client does with a marker. */
  mark: RemoteAgent['mark'] = async () => {}

  constructor(timeline: Timeline, evidence: Evidence[]) {
    const control = {
      info: { id: SCENARIO, options: { faults: FAULT_NAMES } },
      evidence: (item: Evidence) => void evidence.push({ atMs: timeline.nowMs(), ...item }),
      load: (collect: () => ScenarioLoad) => this.loads.push(collect),
      undoAtEnd: (undo: () => unknown) => this.undos.unshift(undo),
    }
    super({ control, timeline, expect: ({ checks }) => checks }, ['a', 'b', 'c'])
    this.timeline = timeline
    vi.spyOn(FaultEvents.prototype, 'prepare').mockResolvedValue()
    timeline.emit = (event) =>
      void this.events.push({
        atMs: timeline.nowMs(),
        source: 'scenario',
        scenario: SCENARIO,
        ...event,
      })
    const run = Object.assign(this.context.run, {
      options: {},
      before: {},
      startedAtEpochMs: 0,
      journal: { pending: () => [] },
    })
    Object.assign(this.context, {
      state: { run, file: 'scenarios/played/played.scenario.ts' },
      seams: NO_SABOTAGE,
      faultContext: { takeBack: () => seconds(1) },
      atEnd: (ending: () => unknown) => this.endings.push(ending),
      [Symbol.asyncDispose]: async () => {},
    })
  }

  async inject(name: FaultName, zone: string, { limitSeconds, guard, ...steps }: Steps = {}) {
    const isDeletion = name === 'delete-pod'
    const subject = isDeletion ? 'pod/db-0' : `zone/${zone}`
    const fault = standIn<Fault<undefined, FaultPlan>>({
      name,
      closesNodesBy: 'cordon',
      plan: async () => ({ subject, text: name, touches: isDeletion ? [] : [`node/node-${zone}`] }),
      inject: async () => ({ changes: isDeletion ? [] : [zone] }),
      observe: async () => ({ text: '', data: {} }),
      endedEarly: async () => undefined,
      recovered: () => seconds(1),
      ...steps,
    })
    const limit = limitSeconds && { ms: limitSeconds * 1000, why: 'a pod would be evicted' }
    const guards = {
      outage: { limit, watch: (early: EarlyEnd) => guard?.(early) },
      gate: { injected() {} },
      awaitTarget: () => seconds(0.1),
      async clear() {},
    }
    return causeFault(
      this.context,
      fault,
      subject,
      async () => undefined,
      () => standIn(guards),
    )
  }
}

/** Runs a body on a virtual clock, and ends it as the worker would. */
export async function play(body: (stage: Stage) => Promise<unknown>) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'zonefall-played-'))
  return await onVirtualClock(async () => {
    const evidence: Evidence[] = []
    const startMs = performance.timeOrigin + performance.now()
    const stage = new Stage(
      new Timeline(join(folder.path, 'timeline'), startMs, 'scenario'),
      evidence,
    )
    const ended = await body(stage).then(() => undefined, endedBy)
    const { run, state, faultState } = stage.context
    const { fields: verdict, evidence: judged } = judgeScenario({
      evidence,
      declaredFaults: [],
      faults: faultState.caused.map(({ name, beganAtMs, seenAtMs }) => ({
        name,
        beganAtMs,
        seenAtMs,
      })),
      demands: demandsOf(run.options, state.file),
      loads: stage.loads.map((collect) => collect()),
      errors: { body: ended },
    })
    for (const ending of [...stage.endings, ...stage.undos]) await ending()
    const goals = judged.find(({ check }) => check === 'goals')
    const told =
      `${verdict.outcome} ${(verdict.foreign ? verdict.stack : verdict.reason) ?? ''}`.trim()
    return { told, goals, evidence, stage, faults: faultsOf(stage.events) }
  })
}
