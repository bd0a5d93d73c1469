import { z } from 'zod'
import { AvailabilityError, InconclusiveError } from '../../base/model/errors.ts'
import { conclude } from '../../runner/scenario/checks.ts'
import type { LoadParams } from '../../runner/scenario/clients/clients-load.ts'
import { Clients } from '../../runner/scenario/clients/clients.ts'
import { DatabaseFixture } from '../../runner/scenario/database-fixture.ts'
import { PlacementExpectations } from '../../runner/scenario/pods/placement-expectations.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { loseVolume } from '../../runner/scenario/volumes/lose-volume.ts'
import { inTime, poll } from '../../base/std/poll.ts'
import { prepareClients } from './clients.ts'
import { postgresql, readRoles, replicationProblem } from './database.ts'
import { podsForWrites } from './cloudnative-pg/cluster.ts'
import { removeLabStandby } from './cloudnative-pg/lab-standby.ts'
import { zoneOfOperator } from './cloudnative-pg/operator.ts'
import { switchOver } from './cloudnative-pg/switch-over.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import { withOptions } from '../../base/model/call-options.ts'
import { LOAD_OPTIONS } from '../../runner/scenario/clients/clients-options.ts'
import { notePrimary } from '../../runner/scenario/note-roles.ts'

/** The PostgreSQL of the manifests, for use in scenarios. It is deployed when first asked for. */
export class PostgresqlFixture extends DatabaseFixture {
  protected readonly database = postgresql

  constructor(context: ScenarioContext) {
    super(context)
    withOptions(this, {
      clientsInEveryZone: [0, LOAD_OPTIONS],
      primaryInZone: [0, { ofOperator: z.boolean() }],
      loseVolume: [1, {}],
    })
  }

  /** The server that takes writes. */
  async primary(): Promise<PodHandle> {
    const { primary } = await readRoles(this.context, await this.context.deployment())
    const found = (await this.pods()).find(({ name }) => name === primary)
    if (found) return notePrimary(this.context, found)
    throw new InconclusiveError('There is not exactly one primary.')
  }

  /**
   * The primary, in the zone of the operator or in another one. A switchover moves it if necessary.
   * It matters, because nobody promotes a standby while the operator is away.
   */
  async primaryInZone({ ofOperator }: { readonly ofOperator: boolean }): Promise<PodHandle> {
    await removeLabStandby(this.context)
    const zone = await zoneOfOperator(this.context.run.cluster)
    const fits = (pod: PodHandle): boolean => (pod.zone === zone) === ofOperator
    const primary = await this.primary()
    if (fits(primary)) return primary
    const other = (await this.pods()).find(fits)
    if (!other)
      throw new InconclusiveError(`No server is in the right zone; the operator is in ${zone}.`)
    await switchOver(other)
    return this.primary()
  }

  /**
   * Prepares clients of the database in every zone. Writes and half of the reads go through the
   * Service for the primary, the other reads through the Service for all servers.
   */
  async clientsInEveryZone(options: LoadParams = {}): Promise<Clients> {
    return Clients.prepare(this.context, options, (banks) => prepareClients(this.context, banks))
  }

  /** Destroys the pod's volume, and its server with it; see `loseVolume`. */
  async loseVolume(pod: PodHandle): Promise<void> {
    await loseVolume(this.context, pod)
  }

  /**
   * Waits until the operator has made another server the primary. It asks only Kubernetes, because a
   * lost primary doesn't answer.
   */
  async untilFailedOver(lost: PodHandle): Promise<void> {
    const { context, name: old, deployment } = lost
    const subject = `pod/${old}`
    return context.run.timeline.span(
      'step',
      { subject, text: 'wait for a new primary' },
      async () => {
        const promoted = await inTime(
          poll({ what: `another primary than ${old}`, budget: 'standbyPromoted' }, async () => {
            const led = podsForWrites(await deployment.pods())
            const next = led.find((pod) => pod !== old)
            return next === undefined ? { done: false, seen: led } : { done: true, value: next }
          }),
        )
        conclude(context.control, 'a standby takes over', AvailabilityError, {
          wrong: promoted === undefined ? [`Nobody took over from ${old}.`] : [],
          summary: `${promoted ?? 'Nobody'} took over from ${old}.`,
          hint: 'The log of the operator says why.',
        })
      },
    )
  }

  /** The checks that `expect()` offers. */
  get checks(): PostgresqlExpectations {
    return new PostgresqlExpectations(this)
  }
}

/** Checks of `postgresql`. */
class PostgresqlExpectations extends PlacementExpectations {
  /** There is one primary, all other servers follow it, and the Service for writes leads to it. */
  async toReplicate(): Promise<void> {
    await this.toBecomeWhole('standbys follow the primary', {
      problems: replicationProblem,
      // An old primary first makes its data equal to that of the new one.
      budget: 'podReady',
      summary: ({ expected }) => `${expected - 1} standbys follow the primary.`,
    })
  }
}
