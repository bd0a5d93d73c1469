import { UnmetNeedError } from '../../../base/model/errors.ts'
import type { ZoneTrial } from '../../../base/model/zone-trial.ts'
import { byDanger, type EarlierTrial, nextOutage, zoneToPartition } from './choose-zone.ts'
import type { SurviveOptions } from './plan-trial.ts'
import type { ZoneTestFixture } from './zone-test-fixture.ts'

/** What the turns need of the fixture `database`. */
export type TurnDatabase = Pick<ZoneTestFixture, 'outlook'> & {
  movePrimaryTo(zones: readonly string[]): Promise<boolean>
  survive(zone: string, options: SurviveOptions): Promise<void>
  readonly context: { readonly run: Pick<ZoneTestFixture['context']['run'], 'options'> }
}

/** What the scenarios of one `eachZone()` have done so far. They all run in one process. */
export class Turns {
  readonly #earlier: EarlierTrial[] = []
  /** The zones whose outage has passed. */
  readonly #survived = new Set<string>()
  #hasFailed = false

  /** Runs a trial, unless an earlier one did not pass. */
  async take<T extends TurnDatabase>(
    database: T,
    trial: (database: T) => Promise<void>,
  ): Promise<void> {
    if (this.#hasFailed && !database.context.run.options.keepGoing) {
      throw new UnmetNeedError('an earlier trial did not pass; --keep-going tries all', {
        kind: 'earlier-failure',
      })
    }
    try {
      await trial(database)
    } catch (error) {
      this.#hasFailed ||= !(error instanceof UnmetNeedError)
      throw error
    }
  }

  /**
   * Cuts off the primary's zone. The primary moves first, if another zone is asked for or at risk.
   * @param isChosen whether the user has asked for this very trial, which then needs no primary
   */
  async partition(database: TurnDatabase, isChosen = false): Promise<void> {
    const { zone: asked, partition = isChosen } = database.context.run.options
    const before = await database.outlook()
    const chosen = zoneToPartition(before) ?? (partition ? byDanger(before)[0] : undefined)
    if (chosen === undefined)
      throw new UnmetNeedError('needs a database with one primary, or --partition')
    const wanted = asked ?? chosen
    if (wanted !== before.primaryZone && before.zones.includes(wanted)) {
      await database.movePrimaryTo([wanted])
    }
    const { primaryZone: zone = partition ? wanted : chosen } = await database.outlook()
    if (zone !== (asked ?? zone)) {
      throw new UnmetNeedError(`needs the primary in ${asked}; it is in ${zone}`)
    }
    await this.#try(database, zone, { fault: 'zone-partition' })
  }

  /** Cuts the power of the next zone. */
  async outage(database: TurnDatabase): Promise<void> {
    const { options } = database.context.run
    const choose = async (canSwitchOver: boolean): Promise<ReturnType<typeof nextOutage>> =>
      nextOutage(await database.outlook(), this.#earlier, { ...options, canSwitchOver })
    const first = await choose(true)
    const isReady = !first?.primaryTo.length || (await database.movePrimaryTo(first.primaryTo))
    const turn = isReady ? first : await choose(false)
    if (!turn) {
      const why = options.quick ? '--quick leaves it out' : 'no zone is left to try'
      throw new UnmetNeedError(why, { kind: 'no-turn-left' })
    }
    await this.#try(database, turn.zone, { long: turn.isLong })
  }

  /** Makes the primary's zone sick, or the zone with the most pods. Its nodes stay Ready. */
  async sickZone(database: TurnDatabase, fault: ZoneTrial['fault']): Promise<void> {
    const { zone: asked } = database.context.run.options
    if (asked !== undefined && asked !== (await database.outlook()).primaryZone) {
      await database.movePrimaryTo([asked])
    }
    const [zone] = byDanger({ ...(await database.outlook()), risks: [] })
    if (zone === undefined) throw new UnmetNeedError('needs a zone with a usable node')
    await database.survive(asked ?? zone, { fault })
  }

  /** Takes the zone of the first pod away. That pod is often the seed or the founder of the others. */
  async secondFailure(
    database: TurnDatabase,
    secondFailure: NonNullable<ZoneTrial['secondFailure']>,
  ): Promise<void> {
    const { zone = (await database.outlook()).podZones[0] } = database.context.run.options
    if (zone === undefined) throw new UnmetNeedError('needs a zone with a pod of the database')
    await database.survive(zone, { secondFailure })
  }

  /** Takes a zone away again, so that the search has an outage of its own. */
  async headroom(database: TurnDatabase & Pick<ZoneTestFixture, 'surviveAgain'>): Promise<void> {
    const { zone: asked } = database.context.run.options
    const zones = asked === undefined ? byDanger(await database.outlook()) : [asked]
    const known = zones.find((zone) => this.#survived.has(zone))
    if (known !== undefined) return database.surviveAgain(known)
    if (zones[0] === undefined) throw new UnmetNeedError('needs a zone with a usable node')
    return database.survive(zones[0], {})
  }

  async #try(database: TurnDatabase, zone: string, options: SurviveOptions): Promise<void> {
    const hadPrimary = zone === (await database.outlook()).primaryZone
    const isOutage = options.fault === undefined
    this.#earlier.push({ zone, hadPrimary, isOutage, isLong: options.long === true })
    try {
      await database.survive(zone, options)
    } catch (error) {
      // A skipped partition leaves the zone's loss with the primary to an outage.
      if (error instanceof UnmetNeedError && options.fault !== undefined) this.#earlier.pop()
      throw error
    }
    if (isOutage) this.#survived.add(zone)
  }
}
