import {
  differences,
  readRegionOnReplica,
  readRegions,
  writeRegions,
} from './driver/aws-regions.ts'
import type { Consistency } from './driver/pod-session.ts'
import { AvailabilityError, DataLossError, PlacementError } from '../../base/model/errors.ts'
import type { Placement } from '../../cluster/probes/placement.ts'
import { pollOrLast } from '../../base/std/poll.ts'
import { Expectations } from '../../runner/scenario/checks.ts'
import { type Outcome, outcomeOf, served } from './refusal.ts'
import type { RegionRows, RowReplicas } from './region-rows.ts'
import { REPLICATION_FACTOR } from './facts.ts'
import { sessionWith, anySession } from './sessions.ts'
import { databaseSeams } from '../seams.ts'
import { withOptions } from '../../base/model/call-options.ts'
import { consistencySchema } from '../../base/model/cassandra-settings.ts'

/**
 * The time for which a replica may lack a row that the others acknowledged. A write at QUORUM may
 * reach the third replica a moment later, and a hint is replayed within seconds of its return. The
 * check itself repairs no replica, because reads at ONE repair nothing.
 */
const REPLICA_LAG_MS = 60_000

/** Checks of rows in Cassandra: `cassandra.writeAwsRegions(…)`, `cassandra.write(…)`. */
export class RowsExpectations extends Expectations {
  readonly #rows: RegionRows

  constructor(rows: RegionRows) {
    super(rows.context, 'rows')
    this.#rows = rows
    withOptions(this, { toReadBack: [0, { consistency: consistencySchema }] })
  }

  /** Every row is served, by any ready node at this level, exactly as it was written. */
  async toReadBack({ consistency }: { readonly consistency: Consistency }): Promise<void> {
    await this.check(['reads back', `read back at ${consistency}`], DataLossError, async () => {
      const { context, regions, codes } = this.#rows
      const found = await served(context.control, 'reads back', async () =>
        readRegions(await anySession(context), codes, consistency),
      )
      return {
        wrong: differences(regions, found, context.lastWrites),
        summary: `${codes.join(', ')} read back at ${consistency} as written.`,
        data: { expected: regions, found },
      }
    })
  }

  /**
   * Reads and writes of these rows are refused as Unavailable at a level that needs more replicas
   * than are up. They may time out until the coordinator notices that a replica is down.
   */
  async toBeRefusedAt(consistency: Consistency): Promise<void> {
    const step = `be refused at ${consistency}`
    await this.check(['is refused', step], AvailabilityError, async () => {
      const { context, regions, codes } = this.#rows
      const session = await anySession(context)
      const level = databaseSeams(context).consistency(consistency)
      const attempts = {
        read: async () => {
          await readRegions(session, codes.slice(0, 1), level)
        },
        // Sends the same write again, so the row stays the same whether or not the write happens.
        write: async () => {
          const again = regions.slice(0, 1)
          const timestampMicros = again[0]?.writtenMicros ?? 0
          await writeRegions(session, again, { consistency: level, timestampMicros })
        },
      }
      const outcomes: Record<string, Outcome> = {}
      for (const [what, attempt] of Object.entries(attempts)) {
        outcomes[what] = await refusalAt(`a ${what} at ${consistency} to be refused`, attempt)
      }
      const told = Object.entries(outcomes)
      return {
        wrong: told
          .filter(([, { refusal }]) => refusal === 'none')
          .map(([what]) => `A ${what} at ${consistency} succeeded, though a replica is down.`),
        unknown: told
          .filter(([, { refusal }]) => refusal !== 'none' && refusal !== 'unavailable')
          .map(([, { message }]) => message),
        summary: `Read and write at ${consistency} are refused as Unavailable.`,
        data: { consistency, outcomes },
      }
    })
  }

  /**
   * Every node where a row belongs has it in its own storage, proven by the trace of a read at ONE.
   */
  async toBeOnEveryReplica(): Promise<void> {
    await this.check(['is on every replica', 'be on every replica'], DataLossError, async () => {
      const { context, codes, deployment } = this.#rows
      await context.seams.beforeReplicaReads(context, deployment)
      const what = `${codes.join(', ')} on every replica`
      const { wrong, unknown, reads } = await pollOrLast(
        { what, budget: 'ringUp', budgetMs: REPLICA_LAG_MS },
        () => readEverywhere(this.#rows),
        (seen) => seen.wrong.length + seen.unknown.length === 0,
      )
      return {
        wrong,
        unknown,
        summary: `Each of ${reads.length} reads at ONE was served by the replica asked, as written.`,
        data: { reads },
        hint: 'nodetool getendpoints says where a row belongs.',
      }
    })
  }

  /**
   * Every row has its replicas in different zones, and each replica serves the row itself. With
   * three zones there is one in each; with more, three zones have one.
   */
  async toHaveAReplicaInEachOf(zones: readonly { readonly name: string }[]): Promise<void> {
    const step = 'have a replica in each zone'
    await this.check(['has a replica in each zone', step], PlacementError, async () => {
      const { deployment } = this.#rows
      const placements = await deployment.placements()
      const replicas = await this.#rows.replicasByNodetool()
      const wrong = replicas.flatMap((row) => spreadProblems(row, placements, zones))
      return {
        wrong,
        summary: replicas
          .map(({ code, pods }) => `${code} is on ${pods.join(', ')}, each in another zone.`)
          .join(' '),
        data: { replicas, placements },
        hint: 'With one rack, only where the volumes are spreads replicas.',
      }
    })
    await this.toBeOnEveryReplica()
  }

  /** The rows belong to the same pods as before, whatever their addresses are now. */
  async toHaveTheReplicas(before: readonly RowReplicas[]): Promise<void> {
    const step = 'have the same replicas'
    await this.check(['has the same replicas', step], PlacementError, async () => {
      const now = await this.#rows.replicas()
      const wrong = before.flatMap(({ code, pods }) => {
        const after = now.find((row) => row.code === code)?.pods ?? []
        return pods.join() === after.join()
          ? []
          : [`Row ${code} was on ${pods.join(', ')} and is on ${after.join(', ') || 'no pod'}.`]
      })
      return {
        wrong,
        unknown:
          before.every(({ pods }) => pods.length > 0) && before.length > 0
            ? []
            : ['It is not known where the rows were before.'],
        summary: now.map(({ code, pods }) => `${code} is on ${pods.join(', ')}.`).join(' '),
        data: { before, now },
      }
    })
  }
}

/** Repeats a request until its outcome is something else than the coordinator's own time-out. */
function refusalAt(what: string, attempt: () => Promise<void>): Promise<Outcome> {
  return pollOrLast(
    { what, budget: 'peerDown' },
    () => outcomeOf(attempt),
    ({ refusal }) => refusal !== 'timeout',
  )
}

interface ReplicaReads {
  readonly wrong: readonly string[]
  readonly unknown: readonly string[]
  readonly reads: readonly Readonly<Record<string, unknown>>[]
}

/** Reads each row from each node that should keep it. */
async function readEverywhere(rows: RegionRows): Promise<ReplicaReads> {
  const { context, regions } = rows
  const wrong: string[] = []
  const unknown: string[] = []
  const reads: Record<string, unknown>[] = []
  const placements = await rows.deployment.placements()
  const replicas = await rows.replicas()
  for (const row of regions) {
    const { regioncode: code } = row
    const { addresses, pods } = replicas.find((item) => item.code === code) ?? NOWHERE
    if (addresses.length !== REPLICATION_FACTOR) {
      wrong.push(`Row ${code} has ${addresses.length} replicas, not ${REPLICATION_FACTOR}.`)
    }
    if (pods.length !== addresses.length) {
      unknown.push(
        `Row ${code} belongs to ${addresses.join(', ')}, of which ${pods.length} are pods.`,
      )
    }
    for (const pod of pods) {
      const address = placements.find((item) => item.pod === pod)?.ip
      if (address === undefined) {
        unknown.push(`Row ${code} belongs to ${pod}, which doesn't run.`)
        continue
      }
      const read = await readRegionOnReplica(await sessionWith(context, pod), address, code)
      if (!read) {
        unknown.push(`No trace proves that ${pod} itself served row ${code}.`)
        continue
      }
      const found = read.region ? [read.region] : []
      wrong.push(
        ...differences([row], found, context.lastWrites).map((text) => `On ${pod}: ${text}`),
      )
      reads.push({ pod, address, row: code, trace: read.traceId, asked: read.asked })
    }
  }
  return { wrong, unknown, reads }
}

const NOWHERE: Omit<RowReplicas, 'code'> = { addresses: [], pods: [] }

/**
 * Problems with the places of a row's replicas. Their number must be the requested one, and each
 * must be in a pod in a different zone of the target. Empty when all is well.
 */
export function spreadProblems(
  { code, addresses, pods }: RowReplicas,
  placements: readonly Placement[],
  zones: readonly { readonly name: string }[],
): string[] {
  const problems: string[] = []
  if (addresses.length !== REPLICATION_FACTOR) {
    problems.push(`Row ${code} has ${addresses.length} replicas, not ${REPLICATION_FACTOR}.`)
  }
  if (pods.length !== addresses.length) {
    problems.push(
      `Of the addresses ${addresses.join(', ')} of row ${code}, ${pods.length} are pods.`,
    )
  }
  const inZones = pods.map((pod) => placements.find((item) => item.pod === pod)?.zone ?? '?')
  const counted = new Set(inZones.filter((zone) => zones.some(({ name }) => name === zone)))
  if (counted.size !== pods.length) {
    problems.push(
      `Row ${code} has its ${pods.length} replicas in ${counted.size} zones of the target only: ${inZones.join(', ')}.`,
    )
  }
  return problems
}
