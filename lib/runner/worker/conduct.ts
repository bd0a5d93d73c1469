import { basename, join } from 'node:path'
import { withCustomNames } from '../../base/model/custom-fault.ts'
import { InconclusiveError } from '../../base/model/errors.ts'
import type { FaultNumbers } from '../../base/model/fault-numbers.ts'
import type { MissedReceipt } from '../../base/model/missed-receipts.ts'
import type { Risk } from '../../base/model/risk.ts'
import type { Evidence, ScenarioInfo, ScenarioResult } from '../../base/model/scenario.ts'
import { CONSOLE, FAILED, SPOILED } from '../../base/model/timeline.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'
import { isAbandoned } from '../../base/std/deadline.ts'
import { slug } from '../../base/std/ids.ts'
import { within } from '../../base/std/poll.ts'
import { redactData } from '../../base/std/redact.ts'
import { keepMissedReceipts } from '../../report/missed-receipts.ts'
import { readNumbers } from '../../report/read-numbers.ts'
import { judgeLoads, judgeScenario } from '../../verdict/scenario/judge-scenario.ts'
import { withLoadFigures } from '../../verdict/scenario/load-figures.ts'
import { asJudged, type CausedFault } from '../../verdict/scenario/proof.ts'
import type { ErrorSource, ScenarioLoad, ScenarioRecord } from '../../verdict/scenario/record.ts'
import { milderOutages } from './milder-outages.ts'
import { isForbiddenByAws, whySkipped } from '../project/unmet-needs.ts'
import { demandsOf } from '../run/demands.ts'
import { whyStopped } from '../run/run-stop.ts'
import { RUN_FILES, type Run } from '../run/run.ts'
import { inScenario } from '../run/timeline.ts'
import { holdNodes } from '../undo/hold-nodes.ts'
import { placeOfCall } from './check-calls.ts'
import { collectCluster } from './collect-logs.ts'
import { ScenarioTrace } from './details/trace.ts'
import { endedBy, errorOf } from './outcome.ts'
import { recordResult } from './scenario-result.ts'
import { healScenario } from './take-down.ts'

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
  /** Registers a set of clients. What they have seen is collected when the body has ended. */
  load?(collect: () => ScenarioLoad): void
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
  /** Called before the heal if the scenario has failed, also without an error of its own. */
  readonly whenFailed?: () => void
}

/**
 * Runs one scenario, collects its record, and appends what `judgeScenario` says of it. At the end it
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
  const stopped = whyStopped(run)
  if (stopped !== undefined) {
    const verdict = {
      outcome: 'unknown',
      errorClass: InconclusiveError.name,
      reason: stopped,
    } as const
    recordResult(run, info, verdict, { startedAtMs })
    throw new InconclusiveError(stopped)
  }
  const reason = whySkipped(info, run.target)
  if (reason !== undefined) {
    const kind = info.options.skip === undefined ? 'unmet-need' : 'declared'
    const isForGood = isForbiddenByAws(info, run.target)
    const result = recordResult(
      run,
      info,
      { outcome: 'skipped', reason, skip: { kind, ...(isForGood && { isForGood }) } },
      { startedAtMs },
    )
    hooks.skip?.(reason)
    return result
  }
  return inScenario(info.id, () => conduct(new Collector(run, info, startedAtMs), body, hooks))
}

async function conduct(
  seen: Collector,
  body: (control: ScenarioControl) => Promise<void>,
  hooks: ConductHooks,
): Promise<ScenarioResult> {
  const { run, info, control, startedAtMs } = seen
  run.timeline.emit({ kind: 'scenario.begin', text: info.title })
  const trace = new ScenarioTrace((text) =>
    run.timeline.emit({ kind: CONSOLE, scenario: info.id, text }),
  )
  await seen.attempt('body', async () => {
    await holdNodes(run)
    await trace.run(() => body(control))
  })
  let found: ReturnType<typeof judgeLoads> = []
  await seen.attempt('body', () => (found = judgeLoads(seen.withLoads())))

  const early = judgeScenario(seen.record, found)
  if (early.source === 'spoiled')
    run.timeline.emit({ kind: SPOILED, text: early.fields.reason ?? '' })
  if (early.fields.outcome === 'fail') {
    seen.tellFailure(early.fields.reason)
    hooks.whenFailed?.()
  }
  if (isRed(early.fields)) await collectEvidence(run, info)

  await seen.attempt('cleanUp', async () => {
    const unhealed = await healScenario(run, info.id, seen.faultUndos)
    if (unhealed !== undefined) throw unhealed
    await Promise.all(seen.whenHealed.map((work) => work()))
    await hooks.afterHeal?.(control)
  })
  const missedReceipts = await keepMissedReceipts(run.dir, info.id, seen.receipts.flat())
  const numbers = await measureFaults(seen)
  // The heal may have failed, or a callback that the body did not await may have added evidence.
  if (!isRed(early.fields) && isRed(judgeScenario(seen.record, found).fields))
    await collectEvidence(run, info)

  const finish = (): { readonly result: ScenarioResult; readonly thrown: Thrown | undefined } => {
    const { fields, source, evidence } = judgeScenario(seen.record, found)
    const thrown = isRed(fields)
      ? ((source && seen.errors[source]) ?? { error: errorOf(fields) })
      : undefined
    // It comes after the verdict, because it proves nothing about the database.
    const outage = milderOutages(run, info)
    const { zoneTest, risks, risksToTest } = seen
    const parts = { startedAtMs, numbers, missedReceipts, zoneTest, risks, risksToTest }
    const atMs = run.timeline.nowMs()
    const all = [...evidence, ...outage].map((item) => ({ atMs, ...item }))
    const details = trace.details(thrown)
    return { result: recordResult(run, info, fields, { ...parts, evidence: all, details }), thrown }
  }
  const { result, thrown } = finish()
  // Even later evidence takes a pass back, because the last line of a scenario counts.
  seen.afterResult = () => {
    if (result.outcome !== 'pass' || !isRed(judgeScenario(seen.record, found).fields)) return
    seen.afterResult = undefined
    finish()
  }
  run.timeline.emit({
    kind: 'scenario.end',
    text: result.reason ?? result.outcome,
    data: { outcome: result.outcome, durationMs: result.durationMs },
  })
  if (thrown) throw thrown.error
  if (result.outcome === 'skipped') hooks.skip?.(result.reason ?? '')
  return result
}

function isRed({ outcome }: Pick<ScenarioResult, 'outcome'>): boolean {
  return outcome === 'fail' || outcome === 'unknown'
}

/** Anything can be thrown, also undefined. */
interface Thrown {
  readonly error: unknown
}

/** Keeps what a scenario tells through its `control`, and the errors that end its parts. */
class Collector {
  readonly run: Run
  readonly info: ScenarioInfo
  readonly startedAtMs: number
  readonly errors: Partial<Record<ErrorSource, Thrown>> = {}
  readonly faultUndos: (() => Promise<void>)[] = []
  readonly whenHealed: (() => Promise<void>)[] = []
  readonly receipts: (readonly MissedReceipt[])[] = []
  zoneTest: ZoneTest | undefined
  risks: readonly Risk[] | undefined
  risksToTest: readonly Risk[] = []
  afterResult: (() => void) | undefined
  readonly #evidence: Evidence[] = []
  readonly #faults: CausedFault[] = []
  readonly #collectors: (() => ScenarioLoad)[] = []
  #loads: readonly ScenarioLoad[] = []
  #hasToldFailure = false

  constructor(run: Run, info: ScenarioInfo, startedAtMs: number) {
    this.run = run
    this.info = info
    this.startedAtMs = startedAtMs
    this.control = this.#makeControl()
  }

  readonly control: ScenarioControl

  get record(): ScenarioRecord {
    const { run, info, zoneTest, errors } = this
    const customNames = info.options.customFaults?.map(({ name }) => name) ?? []
    const ended = (source: ErrorSource) => errors[source] && endedBy(errors[source].error)
    return {
      place: info.line === undefined ? undefined : `${basename(info.file)}:${info.line}`,
      declaredFaults: withCustomNames(info.options.faults ?? [], customNames),
      faults: this.#faults,
      evidence: this.#evidence,
      demands: demandsOf(run.options, info.file, info.id),
      loads: this.#loads,
      trial: zoneTest?.trial ?? (info.options.eachZone && { survived: null }),
      errors: { body: ended('body'), cleanUp: ended('cleanUp'), spoiled: ended('spoiled') },
    }
  }

  /** Collects the loads, once the body has ended. */
  withLoads(): ScenarioRecord {
    if (!this.record.trial) this.#loads = this.#collectors.map((collect) => collect())
    return this.record
  }

  /** The first error of each part counts. */
  async attempt(source: ErrorSource, work: () => unknown): Promise<void> {
    try {
      await work()
    } catch (error) {
      this.errors[source] ??= { error }
    }
  }

  /** At once, so that --resume doesn't repeat a failed scenario that is interrupted while it heals. */
  tellFailure(text = '', zoneTest?: ZoneTest): void {
    if (this.#hasToldFailure && !zoneTest) return
    this.#hasToldFailure = true
    const { run, info } = this
    const told = { text, ...(zoneTest && { data: { zoneTest } }) }
    const secrets = [run.target.aws?.secretAccessKey ?? '']
    run.timeline.emit({ kind: FAILED, scenario: info.id, ...redactData(told, secrets) })
  }

  /** What a body sees after its time limit may be the heal, or the next scenario. */
  #makeControl(): ScenarioControl {
    const { run, info } = this
    return {
      run,
      info,
      evidence: (item) => {
        if (isAbandoned()) return
        const place = item.examined === undefined ? undefined : placeOfCall()
        this.#evidence.push({ atMs: run.timeline.nowMs(), ...(place && { place }), ...item })
        if (item.verdict === 'false' && !this.errors.spoiled) this.tellFailure(item.summary)
        this.afterResult?.()
      },
      fault: (name) => {
        const fault = { name, place: placeOfCall(), beganAtMs: run.timeline.nowMs() }
        this.#faults.push(fault)
        return () => void Object.assign(fault, { seenAtMs: run.timeline.nowMs() })
      },
      lastFaultMs: () => Math.max(0, ...this.#faults.map(({ seenAtMs = 0 }) => seenAtMs)),
      zoneTest: (test) => {
        if (isAbandoned()) return
        this.zoneTest = test
        if (test.trial.survived === false) this.tellFailure(test.trial.problems[0], test)
      },
      undoAtEnd: (undo) => void this.faultUndos.unshift(undo),
      whenHealed: (work) => void this.whenHealed.push(work),
      missedReceipts: (found) => {
        if (!isAbandoned()) this.receipts.push(found)
      },
      risks: (found) => void (this.risks = found),
      risksToTest: (found) => void (this.risksToTest = found),
      load: (collect) => void this.#collectors.push(collect),
      spoil: (error, heldAtMs = Infinity) => {
        const hasFailed = this.#evidence.some(
          ({ verdict, atMs = 0 }) => verdict === 'false' && atMs <= heldAtMs,
        )
        if (!isAbandoned() && !hasFailed) this.errors.spoiled = { error }
      },
    }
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

/** The effects of the scenario's faults, for the reports. No verdict depends on them. */
async function measureFaults({
  run,
  info,
  startedAtMs,
  record,
  zoneTest,
}: Collector): Promise<readonly FaultNumbers[]> {
  const { zones } = run.target
  const of = { scenario: info.id, startedAtMs, endedAtMs: run.timeline.nowMs(), zones }
  try {
    return await run.timeline.span(
      'numbers',
      { text: 'Work out what the faults did' },
      async () => {
        const [first, ...others] = await readNumbers(run.dir, of, asJudged(record))
        const load = zoneTest?.trial.load
        return first
          ? withLoadFigures([{ ...first, ...(load && { load }) }, ...others], record)
          : []
      },
    )
  } catch {
    // The span has recorded the error.
    return []
  }
}
