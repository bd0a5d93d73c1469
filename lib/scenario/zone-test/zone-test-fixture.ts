import { AvailabilityError, DataLossError } from '../../model/errors.ts'
import { STORY } from '../../model/timeline.ts'
import { isSickZone, type Restart } from '../../model/zone-trial.ts'
import { formatDuration } from '../../report/text.ts'
import { messageOf } from '../../std/message-of.ts'
import { concludeAll } from '../checks.ts'
import type { ScenarioContext } from '../context.ts'
import { byDanger, type ZoneOutlook, zoneToPartition } from './choose-zone.ts'
import { pinnedWriterDoubts, podToPin } from './cut-off-client.ts'
import { findCauses } from './find-causes.ts'
import { applicationChecks, judgeApplication } from './judge-application.ts'
import { judgeTrial } from './judge-trial.ts'
import { risksLeftBehind } from './left-behind.ts'
import { longOutageMs } from './long-outage.ts'
import { movedPodCauses } from './moved-pods.ts'
import { candidatesOf, lookAt, type Outlook } from './outlook.ts'
import { planTrial, type SurviveOptions } from './plan-trial.ts'
import { watchRestarts } from './restarts.ts'
import { runTrial, type TrialPlan, type TrialWorld } from './run-trial.ts'
import type { Switchover } from './switch-over.ts'
import type { TestedDatabase } from './tested-database.ts'
import { timerConditions } from './timer-conditions.ts'
import { liveSite } from './trial-site.ts'

/** The fixture `database`: the same test of a zone's loss for every database. */
export class ZoneTestFixture {
  readonly context: ScenarioContext
  readonly #database: TestedDatabase
  #outlook: Promise<Outlook> | undefined
  #ofSwitchover: Omit<Switchover, 'isMade'> = { conditions: [], risks: [] }

  constructor(context: ScenarioContext, database: TestedDatabase) {
    this.context = context
    this.#database = database
  }

  /** The zone of the only pod that takes writes; undefined if several pods do. */
  async primaryZone(): Promise<string | undefined> {
    return (await this.outlook()).primaryZone
  }

  /** The zone to cut off: the primary's, or else one whose loss puts writes at risk. */
  async partitionZone(): Promise<string | undefined> {
    const outlook = await this.outlook()
    return outlook.primaryZone ?? zoneToPartition(outlook)
  }

  /** The target's zones, the most dangerous one first. */
  async zonesByDanger({ hasFailedOver = false } = {}): Promise<string[]> {
    return byDanger(await this.outlook(), hasFailedOver)
  }

  /** Where the pods and the primary are, and what is at risk. */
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
  async movePrimaryTo(zones: readonly string[]): Promise<boolean> {
    const target = candidatesOf(await this.#look()).find(({ zone = '' }) => zones.includes(zone))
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
   * (docs/verdict.md). A scenario can do this once.
   */
  async survive(zone: string, options: SurviveOptions = {}): Promise<void> {
    const { context } = this
    const { run, control } = context
    const review = await this.#look()
    const { members, primary, risks, conditions } = review
    const longMs = await this.#longMs(options)
    const plan = planTrial(zone, options, {
      zones: this.#zones,
      review,
      runOptions: run.options,
      longMs,
    })
    const doubts = [...(review.doubts ?? [])]
    const pods = members.filter((member) => member.zone === zone).map(({ pod }) => pod)
    const { addresses, ...prepared } = await this.#database.prepareClients(context)
    const { isSharded } = this.#database
    const story = (text: string): void => run.timeline.emit({ kind: STORY, text })
    const pinnedPod = podToPin(plan, prepared, { pods, primary })
    const site = await liveSite.open(context, {
      plan,
      database: prepared,
      isSharded,
      pinnedPod,
      story,
    })
    const named = pods.map((pod) => (pod === primary ? `${pod} (the primary)` : pod)).join(', ')
    story(`${zone} has ${named || 'no pod of the database'}. Clients write to ${addresses.writes}.`)

    const settle: TrialWorld['settle'] = async (state) => {
      doubts.push(...((await this.#database.settle?.(context, state)) ?? []))
    }
    if (longMs > 0)
      story(
        `This outage lasts ${formatDuration(plan.holdMs)}, past Kubernetes' evictions and the liveness probes. --quick leaves it out.`,
      )
    const { nodes } = site
    const findRestarts = await watchRestarts(run.cluster, context.databaseNamespace, nodes)
    let restarts: readonly Restart[] = []
    const beforeHeal = async (): Promise<readonly string[]> => {
      restarts = await findRestarts()
      return site.lostServices()
    }
    const course = await run.timeline.span('step', { text: 'watch the clients' }, () =>
      runTrial({ ...site, ...this.#questions(plan), settle, lostServices: beforeHeal }, plan),
    )

    const { lostServices, notRejoined, error } = course
    const end = error === undefined ? site.clientsAtEnd() : undefined
    doubts.push(
      ...pinnedWriterDoubts(pinnedPod, prepared, site.history().records, course.dark.fromNs),
    )
    const verdict = judgeTrial({
      plan,
      course,
      history: site.history(),
      earlierWrites: await site.earlierWrites(course),
      clockUncertaintyNs: end?.clockUncertaintyNs ?? Infinity,
      doubts: [...(end ? end.lostZones.map(lostClient) : [messageOf(error)]), ...doubts],
    })
    const lostPrimary = pods.find((pod) => pod === primary)
    const joint = site.application && judgeApplication(site.application, { plan, course }, verdict)
    const row = { ...verdict.row, ...joint?.row }
    const isLost = verdict.service.wrong.length > 0
    const moved = isLost ? movedPodCauses({ zone, nodes }, review.layouts) : []
    const causes = [
      ...moved,
      ...findCauses(plan, verdict, course, risks, restarts),
      ...(joint?.causes ?? []),
    ]
    const leftBehind = await risksLeftBehind(site, row, async () =>
      this.#database.risksLeftBehind?.(context, zone),
    )
    control.zoneTest({
      trial: {
        zone,
        fault: plan.fault,
        ...(plan.towards !== undefined && { towards: plan.towards }),
        ...(plan.hasNoLimit && { hasNoLimit: true }),
        pods,
        ...(lostPrimary && { primary: lostPrimary }),
        nodes,
        ...(longMs > 0 && { isLong: true }),
        ...(restarts.length > 0 && { restarts }),
        ...row,
        causes,
        limitMs: plan.limitMs,
        lostServices,
        ...(notRejoined === undefined ? {} : { notRejoined }),
      },
      zones: [...new Set([...this.#zones, ...members.flatMap((member) => member.zone ?? [])])],
      primaryZones: (await this.outlook()).primaryZones,
      addresses,
      conditions: [
        ...(joint?.conditions ?? []),
        ...conditions,
        ...this.#ofSwitchover.conditions,
        ...timerConditions(run),
      ],
      risks: [...risks, ...this.#ofSwitchover.risks, ...leftBehind],
    })
    if (error !== undefined && row.survived !== false) throw error
    const advice = causes.map(({ reason, fix }) => `${reason} ${fix}`).join('\n')
    const hint = advice === '' ? {} : { hint: advice }
    concludeAll(control, [
      ['acknowledged writes are kept', DataLossError, { ...verdict.data, ...hint }],
      ['clients are served', AvailabilityError, { ...verdict.service, ...hint }],
      ...applicationChecks(joint, hint),
    ])
  }

  /** 0 for a short trial. */
  async #longMs({ long = false }: SurviveOptions): Promise<number> {
    const { run, databaseNamespace: namespace } = this.context
    if (run.options.quick || !long) return 0
    return longOutageMs((await run.cluster.core.listNamespacedPod({ namespace })).items)
  }

  /** What a trial asks the servers while a zone is dark. */
  #questions(plan: TrialPlan): Pick<TrialWorld, 'unavailableData' | 'diagnose'> {
    const { context } = this
    const { zone } = plan
    // The databases' answers assume that the zone is gone.
    if (isSickZone(plan)) return { unavailableData: async () => [], diagnose: async () => [] }
    return {
      unavailableData: async () => (await this.#database.unavailableData?.(context, zone)) ?? [],
      // A missing cause must not change the verdict. The span records the error.
      diagnose: () =>
        context.run.timeline
          .span('step', { text: 'ask the servers why clients are not served' }, async () => {
            return (await this.#database.diagnose?.(context, zone)) ?? []
          })
          .catch(() => []),
    }
  }

  get #zones(): string[] {
    return this.context.run.target.zones.flatMap(({ name, nodes }) => (nodes[0] ? [name] : []))
  }

  #look(): Promise<Outlook> {
    this.#outlook ??= lookAt(this.context, this.#database)
    return this.#outlook
  }
}

/** The client in the lost zone knows the writes that were most at risk. */
function lostClient(zone: string): string {
  return `Our client in ${zone} did not come back, so its last writes are not known.`
}
