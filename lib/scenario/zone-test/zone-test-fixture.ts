import { AvailabilityError, DataLossError } from '../../model/errors.ts'
import type { Risk } from '../../model/risk.ts'
import { STORY } from '../../model/timeline.ts'
import type { Placement } from '../../probes/placement.ts'
import { readRisks } from '../../rules/read-risks.ts'
import { messageOf } from '../../std/message-of.ts'
import { concludeAll } from '../checks.ts'
import type { ScenarioContext } from '../context.ts'
import { byDanger } from './choose-zone.ts'
import { pinnedWriterDoubts, podToPin } from './cut-off-client.ts'
import { findCauses } from './find-causes.ts'
import { judgeTrial } from './judge-trial.ts'
import { doubtsOfLuck } from './lucky-pass.ts'
import { planTrial, type SurviveOptions } from './plan-trial.ts'
import { runTrial, type TrialWorld } from './run-trial.ts'
import type { DatabaseReview, TestedDatabase } from './tested-database.ts'
import { timerConditions } from './timer-conditions.ts'
import { liveSite } from './trial-site.ts'

/** The database as it is before a fault. */
interface Outlook extends DatabaseReview {
  readonly members: readonly Placement[]
}

/** The fixture `database`: the same test of a zone's loss for every database. */
export class ZoneTestFixture {
  readonly context: ScenarioContext
  readonly #database: TestedDatabase
  #outlook: Promise<Outlook> | undefined

  constructor(context: ScenarioContext, database: TestedDatabase) {
    this.context = context
    this.#database = database
  }

  /** The zone of the only pod that takes writes; undefined if several pods do. */
  async primaryZone(): Promise<string | undefined> {
    const { members, primary } = await this.#look()
    return members.find(({ pod }) => pod === primary)?.zone
  }

  /** The zone to cut off: the primary's, or else one whose loss puts writes at risk. */
  async partitionZone(): Promise<string | undefined> {
    const { risks } = await this.#look()
    const risk = risks.find(({ effect }) => effect === 'data-loss')
    return (await this.primaryZone()) ?? risk?.zones?.[0]
  }

  /** The target's zones, the most dangerous one first. */
  async zonesByDanger({ hasFailedOver = false } = {}): Promise<string[]> {
    const { members, risks } = await this.#look()
    const podZones = members.flatMap(({ zone }) => zone ?? [])
    const primaryZone = await this.primaryZone()
    return byDanger(this.#zones, { podZones, primaryZone, hasFailedOver, risks })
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
    const plan = planTrial(zone, options, { zones: this.#zones, review, runOptions: run.options })
    const doubts = [...(review.doubts ?? []), ...doubtsOfLuck(plan, risks)]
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

    const settle = async (): Promise<void> => {
      doubts.push(...((await this.#database.settle?.(context)) ?? []))
    }
    const course = await run.timeline.span('step', { text: 'watch the clients' }, () =>
      runTrial({ ...site, ...this.#questions(zone), settle }, plan),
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
      clockUncertaintyNs: end?.clockUncertaintyNs ?? Infinity,
      doubts: [...(end ? end.lostZones.map(lostClient) : [messageOf(error)]), ...doubts],
    })
    const lostPrimary = pods.find((pod) => pod === primary)
    const causes = findCauses(zone, verdict, course, risks)
    control.zoneTest({
      trial: {
        zone,
        fault: plan.fault,
        pods,
        ...(lostPrimary && { primary: lostPrimary }),
        ...verdict.row,
        causes,
        limitMs: plan.limitMs,
        lostServices,
        ...(notRejoined === undefined ? {} : { notRejoined }),
      },
      zones: [...new Set([...this.#zones, ...members.flatMap((member) => member.zone ?? [])])],
      addresses,
      conditions: [...conditions, ...timerConditions(run.target.differences)],
      risks,
    })
    if (error !== undefined && verdict.row.survived !== false) throw error
    const advice = causes.map(({ reason, fix }) => `${reason} ${fix}`).join('\n')
    const hint = advice === '' ? {} : { hint: advice }
    concludeAll(control, [
      ['acknowledged writes are kept', DataLossError, { ...verdict.data, ...hint }],
      ['clients are served', AvailabilityError, { ...verdict.service, ...hint }],
    ])
  }

  /** What a trial asks the servers while a zone is dark. */
  #questions(zone: string): Pick<TrialWorld, 'unavailableData' | 'diagnose'> {
    const { context } = this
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

async function lookAt(context: ScenarioContext, database: TestedDatabase): Promise<Outlook> {
  const deployment = await context.deployment()
  const members = await deployment.placements()
  const review = await database.review(context)
  const ofObjects = await readRisks(
    context.run.cluster,
    {
      namespace: deployment.workload.namespace,
      pods: members.map(({ pod }) => pod),
    },
    deployment.owned !== undefined,
  )
  const isNew = ({ id }: Risk): boolean => !review.risks.some((risk) => risk.id === id)
  return { ...review, members, risks: [...review.risks, ...ofObjects.filter(isNew)] }
}

/** The client in the lost zone knows the writes that were most at risk. */
function lostClient(zone: string): string {
  return `Our client in ${zone} did not come back, so its last writes are not known.`
}
