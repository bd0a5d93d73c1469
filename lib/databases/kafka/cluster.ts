/** What a broker says about its cluster, as plain data. The driver and the review share it. */
import { firstFew } from '../../base/std/list-of.ts'

const NAMED_TOPICS = 3

export type Options = {
  readonly acks: 'all' | 1
  /** These two replace the settings that the test's topic would get. */
  readonly replicationFactor?: number
  readonly minInSyncReplicas?: number
  /** Default: the first one with which the login works. */
  readonly mechanism?: (typeof MECHANISMS)[number]
}

export const MECHANISMS = ['SCRAM-SHA-512', 'SCRAM-SHA-256', 'PLAIN'] as const

export interface Broker {
  readonly id: number
  /** The address that it gives to clients. */
  readonly host: string
  readonly port: number
  readonly rack?: string | undefined
}

export interface Partition {
  /** -1 if it has none. */
  readonly leader: number
  readonly replicas: readonly number[]
  readonly inSync: readonly number[]
}

export interface Topic {
  readonly name: string
  readonly isInternal: boolean
  readonly partitions: readonly Partition[]
  /** Undefined if the login may not read the topic's settings. */
  readonly minInSync?: number | undefined
  readonly electsUnclean?: boolean | undefined
}

export interface Replication {
  readonly copies: number
  readonly minInSync: number
}

/** What a broker gives to the topics that don't exist yet. */
export interface Defaults {
  readonly topics: Replication
  readonly offsets: Replication
  readonly transactions: Replication
  readonly electsUnclean: boolean
}

export interface Details {
  /** This and `defaults` are undefined if the login may not read the broker's settings. */
  readonly id?: number | undefined
  readonly defaults?: Defaults | undefined
  /** Those that are alive. */
  readonly brokers: readonly Broker[]
  readonly topics: readonly Topic[]
  /** Set if there may be topics that the login doesn't see. */
  readonly mayHideTopics?: boolean
  /** The ids of the controllers. Undefined if the login may not ask, or if none of them leads. */
  readonly voters?: readonly number[] | undefined
  /** Set if it reaches no active controller. */
  readonly lacksController?: boolean
}

export function isTestTopic({ name }: Pick<Topic, 'name'>): boolean {
  return name.startsWith('zonefall_')
}

/** `topic a`, or `topics a, b, c and 4 more` */
export function namesOf(topics: readonly Pick<Topic, 'name'>[]): string {
  const names = topics.map(({ name }) => name)
  return `${topics.length === 1 ? 'topic' : 'topics'} ${firstFew(names, NAMED_TOPICS)}`
}

export function copiesOf({ partitions }: Topic): number {
  return partitions.reduce((least, { replicas }) => Math.min(least, replicas.length), Infinity)
}

/** The user's topic with the fewest replicas, and of these the one whose writes wait for the fewest. */
export function weakestTopic(topics: readonly Topic[]): Topic | undefined {
  return topics
    .filter((topic) => !topic.isInternal && !isTestTopic(topic))
    .toSorted(
      (a, b) =>
        copiesOf(a) - copiesOf(b) ||
        (a.minInSync ?? 1) - (b.minInSync ?? 1) ||
        a.name.localeCompare(b.name),
    )[0]
}

/** The replication of the test's topic. For what is undefined, the brokers' default counts. */
export function testReplication(
  topics: readonly Topic[],
  { replicationFactor, minInSyncReplicas }: Options,
): Readonly<Record<keyof Replication, number | undefined>> {
  const weakest = weakestTopic(topics)
  return {
    copies: replicationFactor ?? (weakest && copiesOf(weakest)),
    minInSync: minInSyncReplicas ?? weakest?.minInSync,
  }
}
