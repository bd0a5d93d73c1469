import { basename, join } from 'node:path'
import { InconclusiveError, ScenarioTimeoutError, UnmetNeedError } from '../../base/model/errors.ts'
import type { FaultNumbers } from '../../base/model/fault-numbers.ts'
import { FREEZE_EVIDENCE } from '../../base/model/freeze.ts'
import type { MissedReceipt, MissedReceipts } from '../../base/model/missed-receipts.ts'
import type { Risk } from '../../base/model/risk.ts'
import {
  DOWNTIME_METHOD,
  type Evidence,
  type ScenarioInfo,
  type ScenarioResult,
} from '../../base/model/scenario.ts'
import { CONSOLE, FAILED, SPOILED } from '../../base/model/timeline.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'
import { keepMissedReceipts } from '../../report/missed-receipts.ts'
import { readNumbers } from '../../report/read-numbers.ts'
import { isAbandoned } from '../../base/std/deadline.ts'
import { slug } from '../../base/std/ids.ts'
import { NdjsonAppender } from '../../base/std/ndjson.ts'
import { redactData } from '../../base/std/redact.ts'
import { within } from '../../base/std/poll.ts'
import { collectCluster } from './collect-logs.ts'
import { healScenario } from './take-down.ts'
import { demandsOf } from '../run/demands.ts'
import { judgeGoals, missedGoal, unmeasuredGoals } from '../../verdict/scenario/goals.ts'
import { asJudged, type CausedFault } from '../../verdict/scenario/proof.ts'
import { placeOfCall } from './check-calls.ts'
import { holdNodes } from '../undo/hold-nodes.ts'
import { readJournal } from '../run/journal.ts'
import { outcomeOfError, outcomeOfEvidence, type VerdictFields } from './outcome.ts'
import { RUN_FILES, type Run } from '../run/run.ts'
import { whyStopped } from '../run/run-stop.ts'
import { inScenario } from '../run/timeline.ts'
import { whySkipped } from '../project/unmet-needs.ts'
import { ScenarioTrace } from './details/trace.ts'
import { withCustomNames } from '../../base/model/custom-fault.ts'
import { hasFailedBy, missedLossGoal, showsLoss, withoutBlame } from './spoiled.ts'
import { untestedRisks } from '../../verdict/scenario/untested-risks.ts'

/** The engine's objects and functions for a scenario's body. */
export interface ScenarioControl {
  readonly run: Run
  readonly info: ScenarioInfo
  /** Adds the facts behind an assertion to the report. `judgeProof` says what a pass needs. */
  evidence(item: Evidence): void
  /**
   * Notes that a fault begins.
   *
   * @returns the function to call when it is seen to take effect
   */
  fault?(name: string): () => void
  /** When the latest fault was seen to take effect; 0 without one. */
  lastFaultMs?(): number
  /** Adds a trial of a zone to the result. The trial has judged the goals already. A failed one counts at once. */
  zoneTest(test: ZoneTest): void
  /** Adds the lost and altered writes of a team's load to the result. */
  missedReceipts?(found: readonly MissedReceipt[]): void
  /** Keeps what is known before a trial's fault, in case the trial gives no `zoneTest`. */
  risks?(found: readonly Risk[]): void
  /** Notes the risks of the manifests. A pass names the high ones that it has not tested. */
  risksToTest?(found: readonly Risk[]): void
  /** Registers a check that follows the body, unless that has failed. It throws to fail the scenario. */
  beforeVerdict?(check: () => void): void
  /**
   * Makes the scenario unknown, because its fault has ended behind its back. A failure until
   * `heldAtMs`, by default now, still counts. So do lost data and a failed trial.
   */
  spoil?(error: InconclusiveError, heldAtMs?: number): void
  /**
   * Registers the undo of a fault, in case it is still active at the scenario's end. It runs after
   * the journal's undos, and must not throw.
   */
  undoAtEnd?(undo: () => Promise<void>): void
  /** Registers work for the moment at which all changes of the scenario are undone. It must not throw. */
  whenHealed?(work: () => Promise<void>): void
}

export interface ConductHooks {
  /** Tells the test runner why the scenario can't run; may throw to do so. */
  readonly skip?: (reason: string) => void
  /** The last check, once all faults are healed. An earlier error of the scenario comes first. */
  readonly afterHeal?: (control: ScenarioControl) => Promise<void>
}

/**
 * Runs one scenario. Checks its needs, records the events, and appends the result. At the end it
 * always undoes the scenario's changes, youngest first. Changes of scope `file` stay for the file's
 * other scenarios; see `tearDownFile`.
 *
 * @throws the error of the body, or a CleanupError, so that the test runner shows red
 */
export async function conductScenario(
  run: Run,
  info: ScenarioInfo,
  body: (control: ScenarioControl) => Promise<void>,
  hooks: ConductHooks = {},
): Promise<ScenarioResult> {
  const startedAtMs = run.timeline.nowMs()
  const evidence: Evidence[] = []
  const faults: CausedFault[] = []
  const customNames = info.options.customFaults?.map(({ name }) => name) ?? []
  const judge = (): VerdictFields =>
    outcomeOfEvidence(evidence, {
      place: info.line === undefined ? undefined : `${basename(info.file)}:${info.line}`,
      declaredFaults: withCustomNames(info.options.faults ?? [], customNames),
      faults,
    })
  let zoneTest: ZoneTest | undefined
  let missedReceipts: MissedReceipts | undefined
  let risks: readonly Risk[] | undefined
  let risksToTest: readonly Risk[] = []
  let thrown: { readonly error: unknown } | undefined
  const trace = new ScenarioTrace((text) =>
    run.timeline.emit({ kind: CONSOLE, scenario: info.id, text }),
  )
  const finish = (
    verdict: VerdictFields,
    numbers: readonly FaultNumbers[] = [],
  ): ScenarioResult => {
    const details = trace.details(thrown)
    const isStopped = verdict.outcome === 'unknown' && whyStopped(run) !== undefined
    const toTest = verdict.outcome === 'pass' && !zoneTest ? risksToTest : []
    const untested = untestedRisks(toTest, { evidence, numbers }, run.options.accept)
    const result = redactData<ScenarioResult>(
      {
        id: info.id,
        file: info.file,
        title: info.title,
        tags: info.options.tags,
        ...(info.options.faults && !info.options.eachZone && { faults: info.options.faults }),
        ...(customNames.length > 0 && { customNames }),
        ...verdict,
        ...(isStopped && { isStopped }),
        ...(details && { details }),
        evidence: asJudged({ evidence, faults }),
        ...(numbers.length === 0 ? {} : { numbers }),
        ...(missedReceipts && { missedReceipts }),
        ...(zoneTest ? { zoneTest } : risks && { risks }),
        ...(untested.length > 0 && { untestedRisks: untested }),
        downtimeMethod: DOWNTIME_METHOD,
        startedAtMs,
        durationMs: Math.round(run.timeline.nowMs() - startedAtMs),
      },
      [run.target.aws?.secretAccessKey ?? ''],
    )
    recordResult(run, result)
    return result
  }

  const stopped = whyStopped(run)
  if (stopped !== undefined) {
    finish({ outcome: 'unknown', errorClass: InconclusiveError.name, reason: stopped })
    throw new InconclusiveError(stopped)
  }

  const reason = whySkipped(info, run.target)
  if (reason !== undefined) {
    const kind = info.options.skip === undefined ? 'unmet-need' : 'declared'
    const result = finish({ outcome: 'skipped', reason, skip: { kind } })
    hooks.skip?.(reason)
    return result
  }

  return inScenario(info.id, async () => {
    run.timeline.emit({ kind: 'scenario.begin', text: info.title })
    // At once, so that --resume doesn't repeat a failed scenario that is interrupted while it heals.
    const failed = (text = '', test?: ZoneTest): void =>
      run.timeline.emit({
        kind: FAILED,
        scenario: info.id,
        ...redactData({ text, ...(test && { data: { zoneTest: test } }) }, [
          run.target.aws?.secretAccessKey ?? '',
        ]),
      })
    let verdict: VerdictFields
    let afterResult: (() => void) | undefined
    let spoiled: InconclusiveError | undefined
    const faultUndos: (() => Promise<void>)[] = []
    const whenHealed: (() => Promise<void>)[] = []
    const lastChecks: (() => void)[] = []
    const receipts: (readonly MissedReceipt[])[] = []
    // What a body sees after its time limit may be the heal, or the next scenario.
    const control: ScenarioControl = {
      run,
      info,
      evidence: (item) => {
        if (isAbandoned()) return
        const place = item.examined === undefined ? undefined : placeOfCall()
        evidence.push({ atMs: run.timeline.nowMs(), ...(place && { place }), ...item })
        if (item.verdict === 'false' && !spoiled) failed(item.summary)
        afterResult?.()
      },
      fault: (name) => {
        const fault = { name, place: placeOfCall(), beganAtMs: run.timeline.nowMs() }
        faults.push(fault)
        return () => void Object.assign(fault, { seenAtMs: run.timeline.nowMs() })
      },
      lastFaultMs: () => Math.max(0, ...faults.map(({ seenAtMs = 0 }) => seenAtMs)),
      zoneTest: (test) => {
        if (isAbandoned()) return
        zoneTest = test
        if (test.trial.survived === false) failed(test.trial.problems[0], test)
      },
      undoAtEnd: (undo) => void faultUndos.unshift(undo),
      whenHealed: (work) => void whenHealed.push(work),
      missedReceipts: (found) => void (isAbandoned() || receipts.push(found)),
      risks: (found) => void (risks = found),
      risksToTest: (found) => void (risksToTest = found),
      beforeVerdict: (check) => void lastChecks.push(check),
      spoil: (error, heldAtMs = Infinity) => {
        if (!isAbandoned() && !hasFailedBy(evidence, heldAtMs)) spoiled = error
      },
    }
    try {
      await holdNodes(run)
      await trace.run(() => body(control))
      verdict = judge()
      if (verdict.outcome !== 'pass') thrown = { error: new Error(verdict.reason) }
    } catch (error) {
      // Neither of these takes back a false check whose error the body has caught.
      const isCutShort = error instanceof ScenarioTimeoutError || error instanceof UnmetNeedError
      const isRefuted = isCutShort && evidence.some((item) => item.verdict === 'false')
      verdict = isRefuted ? judge() : outcomeOfError(error)
      if (verdict.outcome !== 'skipped') thrown = { error }
    }
    try {
      // A spoiled scenario keeps a failure only for lost writes, so it must look for them.
      if ((verdict.outcome !== 'fail' || spoiled) && !verdict.foreign && !showsLoss(thrown?.error))
        for (const check of lastChecks) check()
    } catch (error) {
      verdict = outcomeOfError(error)
      thrown = { error }
    }
    const isProven = showsLoss(thrown?.error) || zoneTest?.trial.survived === false
    if (spoiled && !isProven) {
      verdict = outcomeOfError(spoiled)
      thrown = { error: spoiled }
      evidence.push(...withoutBlame(evidence.splice(0)))
      run.timeline.emit({ kind: SPOILED, text: spoiled.message })
    }
    if (verdict.outcome === 'fail' && !evidence.some((item) => item.verdict === 'false')) {
      failed(verdict.reason)
    }
    const isCollected = thrown !== undefined
    if (isCollected) await collectEvidence(run, info)
    const unhealed = await healScenario(run, info.id, faultUndos)
    if (unhealed === undefined) await Promise.all(whenHealed.map((work) => work()))
    const failures = unhealed ?? (await hooks.afterHeal?.(control).catch((error: unknown) => error))
    if (failures !== undefined) {
      if (!thrown) verdict = outcomeOfError(failures)
      thrown ??= { error: failures }
    }
    missedReceipts = await keepMissedReceipts(run.dir, info.id, redactData(receipts.flat()))
    const measured = await measureFaults(run, info, startedAtMs, asJudged({ evidence, faults }))
    // A trial has judged its load by itself, and the reports must show the same figures.
    const load = zoneTest?.trial.load
    const numbers = load && measured?.[0] ? measured.with(0, { ...measured[0], load }) : measured
    if (verdict.outcome === 'pass') {
      // A callback that the body did not await may have added evidence during the clean-up.
      verdict = judge()
      if (verdict.outcome !== 'pass') thrown = { error: new Error(verdict.reason) }
    }
    const wanted = zoneTest ? {} : (run.options.goals ?? {})
    const goals =
      !zoneTest &&
      (numbers
        ? judgeGoals(wanted, { evidence, numbers })
        : unmeasuredGoals(wanted, demandsOf(run.options, info.file).rate))
    if (goals) evidence.push({ atMs: run.timeline.nowMs(), ...goals })
    const loss = spoiled && !isProven && numbers && missedLossGoal(wanted, { evidence, numbers })
    const missed = verdict.outcome === 'pass' && goals && goals.verdict !== 'true' ? goals : loss
    if (missed) {
      thrown = { error: missedGoal(missed) }
      verdict = outcomeOfError(thrown.error)
    }
    // The heal itself may have failed, or a goal was missed.
    if (thrown && !isCollected) await collectEvidence(run, info)
    // Only after the verdict, because it proves nothing about the database.
    if (hasFrozen(run, info)) evidence.push({ atMs: run.timeline.nowMs(), ...FREEZE_EVIDENCE })
    const result = finish(verdict, numbers)
    // Even later evidence takes a pass back, because the last line of a scenario counts.
    afterResult = () => {
      const revised = judge()
      if (verdict.outcome !== 'pass' || revised.outcome === 'pass') return
      verdict = revised
      finish(revised, numbers)
    }
    run.timeline.emit({
      kind: 'scenario.end',
      text: result.reason ?? result.outcome,
      data: { outcome: result.outcome, durationMs: result.durationMs },
    })
    if (thrown) throw thrown.error
    if (result.outcome === 'skipped') hooks.skip?.(result.reason ?? '')
    return result
  })
}

function hasFrozen({ journal }: Run, { id }: ScenarioInfo): boolean {
  return readJournal(journal.path).some(
    (entry) =>
      entry.step === 'intent' &&
      entry.scenario === id &&
      entry.undo.kind === 'thaw-nodes' &&
      entry.undo.isFreeze === true,
  )
}

/**
 * Appends to `results.ndjson` and waits until it is on the disk, so that no reported result is
 * lost.
 */
function recordResult(run: Pick<Run, 'dir'>, result: ScenarioResult): void {
  const file = new NdjsonAppender(join(run.dir, RUN_FILES.results))
  try {
    file.append(redactData(result), { durable: true })
  } finally {
    file.close()
  }
}

/** Writes the state of the cluster and of AWS to `logs/<scenario>/`. */
async function collectEvidence(run: Run, info: ScenarioInfo): Promise<void> {
  const { target, dir } = run
  const logs = join(dir, RUN_FILES.logs, slug(info.id))
  try {
    await run.timeline.span('collect', { text: 'Collect logs and state' }, () =>
      within({ what: 'logs and state of a failed scenario', budget: 'collect' }, () =>
        collectCluster(run, target.namespace, logs),
      ),
    )
  } catch {
    // The span has recorded the error. A missing log must not change the verdict.
  }
}

/** The effects of the scenario's faults, from the files that the run has written until now. */
async function measureFaults(
  run: Run,
  info: ScenarioInfo,
  startedAtMs: number,
  evidence: readonly Evidence[],
): Promise<readonly FaultNumbers[] | undefined> {
  const { zones } = run.target
  const of = { scenario: info.id, startedAtMs, endedAtMs: run.timeline.nowMs(), zones }
  try {
    return await run.timeline.span('numbers', { text: 'Work out what the faults did' }, () =>
      readNumbers(run.dir, of, evidence),
    )
  } catch {
    // The span has recorded the error. Only goals depend on the numbers.
    return undefined
  }
}
