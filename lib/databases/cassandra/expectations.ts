import { z } from 'zod'
import { foreignRacks, notSeenDown } from './driver/ring.ts'
import { AvailabilityError, InconclusiveError, PlacementError } from '../../base/model/errors.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import type { DatabaseFixture } from '../../runner/scenario/database-fixture.ts'
import { PlacementExpectations } from '../../runner/scenario/pods/placement-expectations.ts'
import type { PodHandle } from '../../runner/scenario/pods/pod-handle.ts'
import { nodeViews, ringProblem, ringViews } from './database.ts'
import { zonesNeededToLogIn } from './quorum-forecast.ts'
import { keyReplicas } from './replicas.ts'
import { anySession } from './sessions.ts'
import { namedSchema, withOptions } from '../../base/model/call-options.ts'

/** Checks of `cassandra`. */
export class CassandraExpectations extends PlacementExpectations {
  readonly #cassandra: DatabaseFixture

  constructor(cassandra: DatabaseFixture) {
    super(cassandra)
    this.#cassandra = cassandra
    withOptions(this, { toSeeDown: z.array(namedSchema) })
  }

  /** `nodetool status` in every pod shows all of them, and nobody else, as up and normal. */
  async toBeUpAndNormal(): Promise<void> {
    await this.toBecomeWhole('all nodes are up and normal', {
      problems: ringProblem,
      budget: 'ringUp',
      summary: ({ expected }) => `${expected} pods each see ${expected} nodes up and normal.`,
    })
  }

  /** The nodes of all other pods see these pods' as down. */
  async toSeeDown(...pods: readonly PodHandle[]): Promise<void> {
    const names = pods.map(({ name }) => name)
    const who = names.join(' and ')
    const step = `${who} ${pods.length === 1 ? 'is' : 'are'} seen down`
    await this.check(['is seen down', step], AvailabilityError, async () => {
      const { context } = this.#cassandra
      const hostIds = pods.map(({ name, identity: { hostId } }) => {
        if (hostId !== undefined) return hostId
        throw new InconclusiveError(`The host id of ${name} is not known.`)
      })
      const deployment = await context.deployment()
      const peers = deployment.expected - pods.length
      const { asked, wrong, unknown } = await pollOrLast(
        { what: `${who} to be seen down`, budget: 'peerDown' },
        async () => {
          const others = (await deployment.placements())
            .filter(({ ready, pod: name }) => ready && !names.includes(name))
            .map(({ pod: name }) => name)
          if (others.length !== peers || peers < 1) {
            const few = `Only ${others.length} of ${peers} other pods were ready to be asked.`
            return { asked: others, wrong: [], unknown: [few] }
          }
          const views = await ringViews(context, deployment, others)
          const up = hostIds.flatMap((hostId) => notSeenDown(views, hostId))
          return { asked: others, wrong: up, unknown: [] }
        },
        (seen) => seen.wrong.length + seen.unknown.length === 0,
      )
      const summary = `${asked.join(', ')} see ${who} down.`
      return { wrong, unknown, summary, data: { asked, hostIds } }
    })
  }

  /**
   * Whichever zone is lost, clients can still log in. Cassandra keeps its roles in the keyspace
   * `system_auth`, which has only one copy by default. Without a login there is nothing to check.
   */
  async toKeepItsLogins(): Promise<void> {
    const { context } = this.#cassandra
    const { credentials } = await (await context.deployment()).login()
    if (credentials === undefined) return
    const { username } = credentials
    await this.check('logins outlast each zone', AvailabilityError, async () => {
      const [role] = await keyReplicas(context, 'system_auth', [username])
      if (!role) throw new InconclusiveError(`Nobody knows where the role ${username} is kept.`)
      const session = await anySession(context)
      const { rows } = await session.execute('SELECT release_version FROM system.local', [], {
        consistency: 'ONE',
      })
      const needed = zonesNeededToLogIn(role, String(rows[0]?.['release_version']))
      const copies = `${role.zones.length} ${role.zones.length === 1 ? 'copy' : 'copies'}`
      return {
        wrong: needed.map(
          (zone) =>
            `Without ${zone}, nobody can log in as ${username}: Cassandra keeps ${copies} of this role, in ${role.zones.join(', ')}.`,
        ),
        summary: `The role ${username} has ${copies}, in ${role.zones.join(', ')}.`,
        data: { role },
        hint: 'Give the keyspace system_auth a copy in each zone (ALTER KEYSPACE), then run nodetool repair system_auth on each node.',
      }
    })
  }

  /** Each of these zones runs as many of the pods as every other. */
  async toHaveAsManyPodsInEachOf(zones: readonly { readonly name: string }[]): Promise<void> {
    await this.check('as many pods in each zone', PlacementError, async () => {
      const { context } = this.#cassandra
      const placements = await (await context.deployment()).placements()
      const counts = zones.map(({ name }) => ({
        name,
        count: placements.filter(({ zone }) => zone === name).length,
      }))
      const where = placements.map(({ pod, zone }) => `${pod} in ${zone ?? '?'}`).join(', ')
      const isEven = new Set(counts.map(({ count }) => count)).size === 1
      return {
        wrong: isEven
          ? []
          : [
              `There are ${counts.map(({ name, count }) => `${count} ${count === 1 ? 'pod' : 'pods'} in ${name}`).join(', ')}: ${where}.`,
            ],
        summary: where,
        data: { placements },
        hint: 'Without a topologySpreadConstraint the scheduler only prefers to spread them.',
      }
    })
  }

  /** Every node knows each pod's node in the rack that is called like the pod's zone. */
  async toHaveItsZonesAsRacks(): Promise<void> {
    await this.check('racks are zones', PlacementError, async () => {
      const { context } = this.#cassandra
      const deployment = await context.deployment()
      const placements = await deployment.placements()
      const views = await nodeViews(
        context,
        deployment,
        placements.map(({ pod }) => pod),
      )
      const zones = new Map(placements.map(({ pod, ip = '?', zone }) => [ip, { pod, zone }]))
      return {
        wrong: foreignRacks(views, zones),
        summary: placements.map(({ pod, zone }) => `${pod} in rack ${zone ?? '?'}`).join(', '),
        data: { views },
        hint: 'What did the init container say of the node’s zone? kubectl logs POD -c zone',
      }
    })
  }
}
