/** The risks of the topics that a running cluster has, and of those that it will make. */
import type { Risk } from '../../base/model/risk.ts'
import { zonesOf } from '../../base/model/topology.ts'
import { riskOf } from '../../discovery/rules/findings.ts'
import {
  copiesOf,
  type Details,
  isTestTopic,
  namesOf,
  type Options,
  type Replication,
  testReplication,
  type Topic,
  weakestTopic,
} from './cluster.ts'
import { type PlacedBroker, racksAreZones, zonesThatStopNewTopic } from './placement.ts'
import {
  ONE_IN_SYNC_REPLICA,
  oneInSync,
  TOO_FEW_COPIES,
  TOPIC_REPLICATION,
  UNCLEAN_ELECTION,
  uncleanElection,
} from './rules.ts'

const RACKS = "Run brokers in 3 zones, and set each one's broker.rack to its zone."

/** One risk for each zone whose loss stops some partitions of the user's topics, or of Kafka's own. */
export function existingTopicRisks({ topics }: Details, brokers: readonly PlacedBroker[]): Risk[] {
  const own = topics.filter((topic) => !isTestTopic(topic))
  return zonesOf(brokers).flatMap((zone) => {
    const lost = new Set(brokers.filter((one) => one.zone === zone).map(({ id }) => id))
    const stoppedIn = ({ partitions, minInSync = 1 }: Topic): number =>
      partitions.filter(({ replicas }) => replicas.filter((id) => !lost.has(id)).length < minInSync)
        .length
    const [first, ...others] = own.filter((topic) => stoppedIn(topic) > 0)
    if (!first) return []
    const { name, partitions, minInSync = 1 } = first
    const left =
      minInSync === 1 ? 'no replica' : `fewer than ${minInSync} replicas (min.insync.replicas)`
    const more = others.length === 0 ? '' : ` The same holds for ${namesOf(others)}.`
    const reason = `Without ${zone}, ${stoppedIn(first)} of the ${partitions.length} partitions of topic ${name} ${stoppedIn(first) === 1 ? 'has' : 'have'} ${left}, so writes to them stop.${more}`
    const fix = reassignFix(first, brokers)
    return [riskOf(TOPIC_REPLICATION, { reason, fix, zones: [zone], effect: 'outage' })]
  })
}

/** The risks of the test's topic, of the default for new topics, and of Kafka's own topics until they exist. */
export function newTopicRisks(
  { topics, defaults }: Details,
  brokers: readonly PlacedBroker[],
  options: Options,
): Risk[] {
  if (!defaults) return []
  const risk = (
    what: string,
    replication: Replication,
    copiesFix: string,
    weight: Partial<Risk>,
  ): Risk[] => {
    const { copies, minInSync } = replication
    const zones = zonesThatStopNewTopic(brokers, replication)
    const isPlacement = copies >= 3 && minInSync < copies
    const reason = `${what} gets ${copies === 1 ? '1 replica' : `${copies} replicas`}, and a write needs ${minInSync}. Without ${zones.join(' or ')}, some partitions can have too few.`
    const fix = isPlacement ? RACKS : copiesFix
    return zones.length === 0 ? [] : [riskOf(TOO_FEW_COPIES, { reason, fix, zones, ...weight })]
  }
  const { copies = defaults.topics.copies, minInSync = defaults.topics.minInSync } =
    testReplication(topics, options)
  const isDefault = copies === defaults.topics.copies && minInSync === defaults.topics.minInSync
  const onBrokers = (ofCopies: string, ofInSync = 'min.insync.replicas'): string =>
    `Set these on 3 brokers in 3 zones:\n${ofCopies}=3\n${ofInSync}=2`
  // No trial uses Kafka's own topics, so none can clear their risk.
  const internal = (name: string, what: string, ...rest: [Replication, string]): Risk[] =>
    topics.some((topic) => topic.name === name)
      ? []
      : risk(`The topic for ${what}, ${name}, doesn't exist yet. It`, ...rest, { needsLuck: true })
  return [
    ...risk(
      'A new topic',
      defaults.topics,
      onBrokers('default.replication.factor'),
      isDefault ? { effect: 'outage' } : { severity: 'medium' },
    ),
    ...(isDefault
      ? []
      : risk(
          "The test's topic",
          { copies, minInSync },
          'Give your topics 3 replicas in 3 zones, and min.insync.replicas=2.',
          {
            effect: 'outage',
          },
        )),
    ...internal(
      '__consumer_offsets',
      "the consumers' offsets",
      defaults.offsets,
      onBrokers('offsets.topic.replication.factor'),
    ),
    ...internal(
      '__transaction_state',
      'transactions',
      defaults.transactions,
      onBrokers('transaction.state.log.replication.factor', 'transaction.state.log.min.isr'),
    ),
  ]
}

/** The settings that lose writes only if a follower lags when a zone is lost. */
export function laggingFollowerRisks({ topics, defaults }: Details): Risk[] {
  const own = topics.filter((topic) => !isTestTopic(topic) && copiesOf(topic) > 1)
  const subjectOf = (found: readonly Topic[], isDefault: boolean): string[] => {
    if (found.length > 0) return [namesOf(found)]
    return isDefault && !weakestTopic(topics) ? ['new topics'] : []
  }
  return [
    ...subjectOf(
      own.filter(({ minInSync }) => minInSync === 1),
      defaults?.topics.minInSync === 1,
    ).map((subject) => riskOf(ONE_IN_SYNC_REPLICA, oneInSync(subject))),
    ...subjectOf(
      own.filter(({ electsUnclean }) => electsUnclean),
      defaults?.electsUnclean === true,
    ).map((subject) => riskOf(UNCLEAN_ELECTION, uncleanElection(subject))),
  ]
}

function reassignFix(topic: Topic, brokers: readonly PlacedBroker[]): string {
  const byZone = [...Map.groupBy(brokers, ({ zone }) => zone)]
    .map(([zone, there]) => `${zone}: ${there.map(({ id }) => id).join(', ')}`)
    .toSorted()
  const needsRacks = byZone.length < 3 || (brokers.length > 3 && !racksAreZones(brokers))
  const inSync = (topic.minInSync ?? 1) > 2 ? ' Set its min.insync.replicas to 2.' : ''
  return `${needsRacks ? `${RACKS} ` : ''}Give each partition of ${topic.name} a replica in each of 3 zones, with kafka-reassign-partitions.sh.${inSync} The brokers' ids are ${byZone.join('; ')}.`
}
