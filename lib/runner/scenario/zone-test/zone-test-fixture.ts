import { STORY } from '../../../base/model/timeline.ts'
import type { ZoneTest } from '../../../base/model/zone-trial.ts'
import { FILL_EVIDENCE } from '../../../base/model/scenario.ts'
import { judgeFilledRows } from '../../../verdict/checkers/filled-rows.ts'
import { evaluateTrial } from '../../../verdict/trial/evaluate-trial.ts'
import type { TrialPlan } from '../../../verdict/trial/record.ts'
import { stopRun } from '../../run/run-stop.ts'
import { concludeAll } from '../checks.ts'
import type { ScenarioContext } from '../context.ts'
import { incompleteOldJobs } from '../deployment/old-jobs.ts'
import { existingOf } from '../deployment/read-setup.ts'
import { usualHoldMs } from '../faults/hold-time.ts'
import { resolveZones, type ZoneLike, zoneNameOf } from '../zones.ts'
import type { ZoneOutlook } from './choose-zone.ts'
import { gatherOperators } from './gather-operators.ts'
import { longOutageMs } from './long-outage.ts'
import { candidatesOf, lookAt, type Outlook } from './outlook.ts'
import { demandsOf } from '../../run/demands.ts'
import { planAllowedTrial, type SurviveOptions } from './plan-trial.ts'
import { recordTrial } from './record-trial.ts'
import { relatedPods } from './related-pods.ts'
import type { Switchover } from './switch-over.ts'
import type { TestedDatabase } from './tested-database.ts'
import { timerConditions } from './timer-conditions.ts'
import { checksOf, goalChecks, raisedRiskChecks, reasonToStop } from './trial-checks.ts'
import { liveSite } from './trial-site.ts'
import { ClientsFixture } from '../clients/clients-fixture.ts'
import { DATABASE_OPTIONS, type DatabaseOptions } from '../clients/clients-options.ts'

/** The fixture `database`: the same test of a zone's loss for every database. */
export abstract class ZoneTestFixture extends ClientsFixture<DatabaseOptions> {
  readonly #database: TestedDatabase
  #outlook: Promise<Outlook> | undefined
  #ofSwitchover: Omit<Switchover, 'isMade'> = { conditions: [], risks: [] }

  constructor(context: ScenarioContext, database: TestedDatabase) {
    super(context, DATABASE_OPTIONS)
    this.#database = database
  }

  /** The zone of the only pod that takes writes; undefined if several pods do. */
  async primaryZone(): Promise<string | undefined> {
    return (await this.outlook()).primaryZone
  }

  /**
   * Where the pods and the primary are, and what is at risk.
   *
   * @internal
   */
  async outlook(): Promise<ZoneOutlook> {
    const review = await this.#look()
    const { members, primary, risks } = review
    return {
      zones: this.#zones,
      podZones: members.flatMap(({ zone }) => zone ?? []),
      primaryZone: members.find(({ pod }) => pod === primary)?.zone,
      primaryZones: [...new Set(candidatesOf(review).flatMap(({ zone }) => zone ?? []))],
      risks,
    }
  }

  /**
   * Makes a pod in one of these zones the primary. The answer names a switchover that was not made.
   *
   * @returns false if the database has no way to do that, or may not, or has failed to
   */
  async movePrimaryTo(zones: readonly ZoneLike[]): Promise<boolean> {
    const candidates = candidatesOf(await this.#look())
    // A running database may have servers outside the run's scope.
    const known = new Set([...this.#zones, ...candidates.flatMap(({ zone }) => zone ?? [])])
    const names = resolveZones(zones, {
      ...this.context.run.target,
      zones: [...known].map((name) => ({ name, nodes: [] })),
    })
    const target = candidates.find(({ zone = '' }) => names.includes(zone))
    if (!target) return false
    const { isMade, conditions, risks } = await liveSite.switchOver(
      this.context,
      this.#database,
      target,
    )
    this.#ofSwitchover = { conditions, risks }
    this.#outlook = undefined
    return isMade
  }

  /**
   * Takes a zone away while clients read and write, and checks that the database survives
   * (docs/concepts/trials.md). A scenario can do this once.
   */
  async survive(zone: ZoneLike, options: SurviveOptions = {}): Promise<void> {
    await this.#survive(zoneNameOf(zone), options, {})
  }

  /**
   * The outage of a zone that has passed one in this run, for a search.
   *
   * @internal
   */
  async surviveAgain(zone: string): Promise<void> {
    await this.#survive(zone, {}, { isReturnKnown: true })
  }

  async #survive(
    name: string,
    options: SurviveOptions,
    known: Pick<TrialPlan, 'isReturnKnown'>,
  ): Promise<void> {
    const { context } = this
    const { run, control } = context
    if (options.secondFailure) context.refuseExisting()
    const now = await this.outlook()
    control.risks?.(now.risks)
    if (name === now.primaryZone && (await gatherOperators(context, name, now.risks)))
      this.#outlook = undefined
    const review = await this.#look()
    const { members, risks, conditions } = review
    const { plan, longMs, ...allowed } = await planAllowedTrial(context, name, options, {
      zones: this.#zones,
      review,
      runOptions: demandsOf(run.options, context.state.file, control.info.id),
      longMs: await this.#longMs(options),
      usualHoldMs: usualHoldMs(review.layouts.now.pods),
    })
    const { statements, load } = (await context.deployment()).access
    const before = {
      zones: [...new Set([...this.#zones, ...members.flatMap((member) => member.zone ?? [])])],
      primaryZones: (await this.outlook()).primaryZones,
      ...(run.options.copies && { assumes: await this.#assumptionsOfCopy() }),
      conditions: [
        ...conditions,
        ...(statements || load ? [`The clients ran ${load ?? 'your own statements'}.`] : []),
        ...allowed.conditions,
        ...this.#ofSwitchover.conditions,
        ...timerConditions(run),
      ],
      risks: [...risks, ...this.#ofSwitchover.risks],
    }
    control.risks?.(before.risks)
    const trial = {
      context,
      database: this.#database,
      plan: { ...plan, ...known },
      isLong: longMs > 0,
      review,
      before,
    }
    context.faultState.hasTrial = true
    const { record, thrown } = await recordTrial(trial, (soFar) => {
      const { test } = evaluateTrial(soFar)
      if (test.trial.survived === false) control.zoneTest(test)
    })
    const verdict = evaluateTrial(record)
    control.zoneTest(verdict.test)
    const summary =
      verdict.test.trial.survived && record.filled && judgeFilledRows(record.filled).summary
    if (summary) control.evidence({ check: FILL_EVIDENCE, verdict: 'true', summary })
    this.#stopIfWeakened(verdict.test)
    if (thrown !== undefined && verdict.test.trial.survived !== false) throw thrown
    concludeAll(control, [
      ...checksOf(verdict),
      ...goalChecks(verdict, run.options.goals),
      ...raisedRiskChecks(verdict.test, run.options),
    ])
  }

  async #assumptionsOfCopy(): Promise<string[]> {
    const { assumes = [] } = await this.#look()
    const jobs = await incompleteOldJobs(this.context.run)
    const ofJobs = jobs.map(
      (job) => `Job ${job}, which did not complete on the copy, doesn't matter`,
    )
    return [...assumes, ...ofJobs]
  }

  /** The next trial would try the new risk, and could take a running database down. */
  #stopIfWeakened(test: ZoneTest): void {
    const { run, state } = this.context
    const existing = existingOf(run, state.file)
    const text = existing && reasonToStop(test, existing.name, run.options.accept)
    if (text === undefined) return
    stopRun(run, text)
    run.timeline.emit({ kind: STORY, text })
  }

  /** 0 for a short trial. */
  async #longMs({ long = false }: SurviveOptions): Promise<number> {
    const { run } = this.context
    if (run.options.quick || !long) return 0
    const { layouts } = await this.#look()
    return longOutageMs(layouts.now.pods, await relatedPods(this.context))
  }

  get #zones(): string[] {
    return this.context.run.target.zones.flatMap(({ name, nodes }) => (nodes[0] ? [name] : []))
  }

  #look(): Promise<Outlook> {
    this.#outlook ??= lookAt(this.context, this.#database)
    return this.#outlook
  }
}
