import { inTurns, readKey, writeKey } from './driver/key-table.ts'
import type { PodSession } from './driver/pod-session.ts'
import { AvailabilityError, DataLossError, PlacementError } from '../../base/model/errors.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { inTime, until } from '../../base/std/poll.ts'
import { Expectations } from '../../runner/scenario/checks.ts'
import type { KeySet } from './key-set.ts'
import { nextMicros } from './next-micros.ts'
import { keysWithoutQuorum } from './quorum-forecast.ts'
import { type Outcome, outcomeOf, served } from './refusal.ts'
import { anySession } from './sessions.ts'
import { databaseSeams } from '../seams.ts'

/** The number of wrong keys that a message names. */
const NAMED = 5

/** Checks of `cassandra.writeKeys()`. */
export class KeysExpectations extends Expectations {
  readonly #keys: KeySet

  constructor(keys: KeySet) {
    super(keys.context, 'keys')
    this.#keys = keys
  }

  /** Whichever of these zones goes dark, each key has a quorum of its copies elsewhere. */
  async toHaveAQuorumWithoutAnyOf(zones: readonly { readonly name: string }[]): Promise<void> {
    const step = 'have a quorum without any zone'
    await this.check(['keys have a quorum without any zone', step], PlacementError, async () => {
      const { keys, replicas } = this.#keys
      const lost = zones.map(({ name }) => ({ name, keys: keysWithoutQuorum(replicas, name) }))
      const { doubts, compared } = await this.#compareWithNodetool([keys[0], lost[0]?.keys[0]])
      return {
        wrong: lost
          .filter((zone) => zone.keys.length > 0)
          .map((zone) => `Without ${zone.name} ${told(zone.keys, keys)} would have no quorum.`),
        unknown: [...doubts, ...(zones.length === 0 ? ['There is no zone to lose.'] : [])],
        summary: `0 of ${keys.length} keys would lose their quorum without ${zones.map(({ name }) => name).join(', or without ')}.`,
        data: {
          keys: keys.length,
          wouldLose: Object.fromEntries(lost.map((zone) => [zone.name, zone.keys.length])),
          copiesIn: countZones(replicas.map((one) => one.zones)),
          compared,
        },
        hint: 'nodetool getendpoints says where a key belongs.',
      }
    })
  }

  /**
   * With a zone dark, every key is read and written at QUORUM, as the ring's token ranges predict.
   */
  async toAllBeServedWithout(zone: string): Promise<void> {
    await this.#count(zone, (lost, all, forecast) => [
      ...(lost.length === 0 ? [] : [`Without ${zone} ${told(lost, all)} lost their quorum.`]),
      ...(lost.length === 0 && forecast.length > 0
        ? [`Without ${zone} ${told(forecast, all)} were served that have no quorum.`]
        : []),
    ])
  }

  /**
   * With a zone dark, keys with two or more copies in it are refused at QUORUM, and all others are
   * served. They are exactly the keys that the ring's token ranges name, and there is at least
   * one.
   */
  async toLoseTheirQuorumAsForecastWithout(zone: string): Promise<void> {
    await this.#count(zone, (lost, all, forecast) => {
      const surprises = lost.filter((key) => !forecast.includes(key))
      const spared = forecast.filter((key) => !lost.includes(key))
      return [
        ...(surprises.length === 0
          ? []
          : [`Without ${zone} ${told(surprises, all)} were refused that have a quorum.`]),
        ...(spared.length === 0
          ? []
          : [`Without ${zone} ${told(spared, all)} were served that have no quorum.`]),
        ...(lost.length === 0 && forecast.length === 0
          ? [`Without ${zone} all ${all.length} keys have their quorum.`]
          : []),
      ]
    })
  }

  /** Each key reads back at QUORUM with the value that was acknowledged last. */
  async toReadBack(): Promise<void> {
    await this.check(['keys read back', 'read back at QUORUM'], DataLossError, async () => {
      const { context, acknowledged, keys } = this.#keys
      const session = await anySession(context)
      const found = await served(context.control, 'reads back', () =>
        inTurns(keys, (key) => readKey(session, key, 'QUORUM')),
      )
      const wrong = keys.filter((key, i) => found[i] !== acknowledged.get(key))
      return {
        wrong:
          wrong.length === 0
            ? []
            : [`${told(wrong, keys)} are not what was acknowledged last at QUORUM.`],
        summary: `${keys.length} keys read back at QUORUM as they were acknowledged last.`,
        data: { keys: keys.length, wrong: wrong.slice(0, NAMED) },
      }
    })
  }

  /** Reads and writes every key, and compares the refused keys with the predicted ones. */
  async #count(
    zone: string,
    judge: (
      lost: readonly string[],
      all: readonly string[],
      forecast: readonly string[],
    ) => readonly string[],
  ): Promise<void> {
    const step = `keys that lose their quorum without ${zone}`
    await this.check(['keys that lost their quorum', step], AvailabilityError, async () => {
      const { keys, replicas } = this.#keys
      const forecast = keysWithoutQuorum(replicas, zone)
      const sample = [keys.find((key) => !forecast.includes(key)), forecast[0]]
      const { doubts, compared } = await this.#compareWithNodetool(sample)
      const reads = await this.#ask((session, key) => this.#read(session, key))
      const writes = await this.#write()
      const refused = (answers: Answers) =>
        keys.filter((key) => answers.get(key)?.refusal === 'unavailable')
      const open = [...reads, ...writes].filter(
        ([, { refusal }]) => refusal !== 'none' && refusal !== 'unavailable',
      )
      const lost = keys.filter(
        (key) => refused(reads).includes(key) || refused(writes).includes(key),
      )
      const wrong = judge(lost, keys, forecast)
      return {
        wrong,
        unknown: [
          ...doubts,
          ...open.slice(0, NAMED).map(([key, { message }]) => `Key ${key}: ${message}`),
        ],
        summary:
          `${lost.length} of ${keys.length} keys lost their quorum without ${zone}, ` +
          `as the token ranges say (${forecast.length}); ${keys.length - lost.length} were read and written.`,
        data: {
          zone,
          keys: keys.length,
          forecast: forecast.length,
          refusedReads: refused(reads).length,
          refusedWrites: refused(writes).length,
          lost: lost.length,
          named: lost.slice(0, NAMED),
          compared,
        },
        hint: 'With NetworkTopologyStrategy, and zones as racks, each zone has one copy of each key.',
      }
    })
  }

  async #read(session: PodSession, key: string): Promise<void> {
    const { context } = this.#keys
    await readKey(session, key, databaseSeams(context).consistency('QUORUM'))
  }

  /**
   * Writes a new value for each key. If it is acknowledged, it becomes the key's expected value.
   */
  async #write(): Promise<Answers> {
    const { context, acknowledged } = this.#keys
    const timestampMicros = nextMicros()
    const consistency = databaseSeams(context).consistency('QUORUM')
    const valueOf = (key: string): string => `${key}/${timestampMicros}`
    const answers = await this.#ask((session, key) =>
      writeKey(session, { key, value: valueOf(key) }, { consistency, timestampMicros }),
    )
    for (const [key, { refusal }] of answers) {
      if (refusal === 'none') acknowledged.set(key, valueOf(key))
    }
    return answers
  }

  /**
   * Sends a request for every key. Repeats those that time out, because the coordinator may not
   * have noticed yet which nodes are down.
   */
  async #ask(request: (session: PodSession, key: string) => Promise<void>): Promise<Answers> {
    const { context, keys } = this.#keys
    const answers = new Map<string, Outcome>()
    const session = await anySession(context)
    await inTime(
      until({ what: 'every key to be served or refused', budget: 'peerDown' }, async () => {
        const open = keys.filter((key) => (answers.get(key)?.refusal ?? 'timeout') === 'timeout')
        await inTurns(open, async (key) => {
          answers.set(key, await outcomeOf(() => request(session, key)))
        })
        const left = keys.filter((key) => answers.get(key)?.refusal === 'timeout')
        return left.length === 0 || `${left.length} keys timed out`
      }),
    )
    return answers
  }

  /**
   * Compares the prediction for some keys with `nodetool getendpoints`. `doubts` has the
   * differences.
   */
  async #compareWithNodetool(
    sample: readonly (string | undefined)[],
  ): Promise<{ doubts: string[]; compared: Record<string, readonly string[]> }> {
    const { replicas } = this.#keys
    const doubts: string[] = []
    const compared: Record<string, readonly string[]> = {}
    for (const key of new Set(sample)) {
      if (key === undefined) continue
      const expected = replicas.find((one) => one.key === key)?.pods.toSorted() ?? []
      const found = (await this.#keys.podsByNodetool(key)).toSorted()
      compared[key] = found
      if (found.join() !== expected.join()) {
        doubts.push(
          `Key ${key} is on ${expected.join(', ')} by its token, and on ${found.join(', ')} by nodetool.`,
        )
      }
    }
    return { doubts, compared }
  }
}

/** What became of the request for each key. */
type Answers = ReadonlyMap<string, Outcome>

/** `61 of 300 keys (a, b and 59 more)`. */
function told(some: readonly string[], all: readonly string[]): string {
  return `${some.length} of ${all.length} keys (${firstFew(some, NAMED)})`
}

/** The number of copies in each zone. */
function countZones(zones: readonly (readonly string[])[]): Record<string, number> {
  const counts: Record<string, number> = {}
  for (const zone of zones.flat()) counts[zone] = (counts[zone] ?? 0) + 1
  return counts
}
