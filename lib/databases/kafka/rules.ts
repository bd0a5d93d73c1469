import { riskiest } from '../../model/fact.ts'
import { type Advice, zonesOf } from '../../model/topology.ts'
import type { Settings } from '../../server-config/settings.ts'
import type { Finding, Rule } from '../../topology/rule.ts'
import { KAFKA } from './settings.ts'
import { topicsIn } from './topics-in-scripts.ts'

export const COPIES = [
  'default.replication.factor',
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
] as const

export const IN_SYNC = ['min.insync.replicas', 'transaction.state.log.min.isr'] as const
export const UNCLEAN = 'unclean.leader.election.enable'

export const TOO_FEW_COPIES: Rule = {
  id: 'too-few-copies',
  severity: 'high',
  summary:
    "Kafka's settings give new or internal topics no more copies than a write needs. Medium if only the default of one copy does, which topics may override.",
  find({ name, servers, config }) {
    const settings = config.settings(KAFKA)
    const zones = zonesOf(servers)
    if (zones.length < 2) return []
    const low = COPIES.flatMap((setting) => {
      const copies = lowest(settings, setting)
      const inSync =
        setting === COPIES[2]
          ? (highest(settings, IN_SYNC[1]) ?? 2)
          : (highest(settings, IN_SYNC[0]) ?? 1)
      // A higher number is another rule's risk.
      const needed = Math.min(inSync, 2)
      return copies !== undefined && copies <= needed ? [{ setting, copies, needed }] : []
    })
    const fix = (names: readonly string[]): string =>
      `Set these on 3 brokers in 3 zones. Topics that exist keep their copies: add more with kafka-reassign-partitions.sh first.\n${names.map((setting) => `${setting}=3`).join('\n')}`
    if (low[0]) {
      const { setting, copies, needed } = low[0]
      const reason = `${name} has ${setting}=${copies}, and a write needs ${copiesText(needed)}. Without a zone, some partitions take no writes.`
      return [{ reason, fix: fix(low.map((one) => one.setting)), zones, effect: 'outage' }]
    }
    if (!hasDefault(settings, COPIES[0])) return []
    const reason = `Nothing was seen that sets ${COPIES[0]} for ${name}. A topic that is created without a replication factor gets 1 copy, and stops with that copy's zone.`
    return [{ severity: 'medium', reason, fix: fix([COPIES[0]]) }]
  },
}

export const TOPIC_REPLICATION: Rule = {
  id: 'topic-replication',
  severity: 'high',
  isSurveyOnly: true,
  summary:
    'Without a zone, some partitions of a topic have fewer replicas than a write needs. A survey sees only the topics that Jobs and pods create with `kafka-topics.sh`; a run asks Kafka.',
  find({ namespace, servers, config, around }) {
    const zones = zonesOf(servers)
    if (zones.length < 2) return []
    const usual = highest(config.settings(KAFKA), IN_SYNC[0]) ?? 1
    return around
      .fromScripts(namespace, topicsIn)
      .flatMap(({ name, copies, minInSync = usual }): Finding[] => {
        if (copies > minInSync) return []
        const reason = `A script gives topic ${name} ${copiesText(copies)}, and a write needs ${minInSync}. Without a zone, some of its partitions take no writes.`
        const fix = `Create it with these flags. If it exists, add replicas with kafka-reassign-partitions.sh.\n--replication-factor 3 --config min.insync.replicas=2`
        return [{ reason, fix, zones, effect: 'outage' }]
      })
  },
}

export const ONE_IN_SYNC_REPLICA: Rule = {
  id: 'one-in-sync-replica',
  severity: 'medium',
  summary:
    'With `min.insync.replicas=1`, which is the default, a leader of Kafka whose followers lag acknowledges writes alone, even with `acks=all`.',
  find({ name, servers, config }) {
    const settings = config.settings(KAFKA)
    const isOne = hasDefault(settings, IN_SYNC[0]) || lowest(settings, IN_SYNC[0]) === 1
    return isOne && zonesOf(servers).length > 1 ? [oneInSync(`the topics of ${name}`)] : []
  },
}

export const UNCLEAN_ELECTION: Rule = {
  id: 'unclean-election',
  severity: 'medium',
  summary: 'Kafka may make a replica the leader although it lacks acknowledged writes.',
  find({ name, servers, config }) {
    const isOn = config
      .settings(KAFKA)
      .booleans(UNCLEAN)
      .some(({ value }) => value)
    return isOn && zonesOf(servers).length > 1 ? [uncleanElection(`the topics of ${name}`)] : []
  },
}

export function oneInSync(topics: string): Advice {
  return {
    reason: `For ${topics}, ${IN_SYNC[0]} is 1. While its followers lag, a leader acknowledges writes that only its own zone has, even with acks=all.`,
    fix: `With 3 replicas, set this on the brokers, and on topics that have a value of their own:\n${IN_SYNC[0]}=2`,
  }
}

export function uncleanElection(topics: string): Advice {
  return {
    reason: `For ${topics}, ${UNCLEAN} is true. If a zone is lost with all replicas that are in sync, one that lags takes over, and acknowledged writes are lost.`,
    fix: `Set this on the brokers and controllers, and on topics that have a value of their own:\n${UNCLEAN}=false`,
  }
}

/** Every server has `process.roles`. Without it, the objects don't show its settings at all. */
function hasDefault(settings: Settings, name: string): boolean {
  return settings.values('process.roles').length > 0 && settings.values(name).length === 0
}

function lowest(settings: Settings, name: string): number | undefined {
  return riskiest(settings.numbers(name), (count) => -count)?.value
}

function highest(settings: Settings, name: string): number | undefined {
  return riskiest(settings.numbers(name), (count) => count)?.value
}

function copiesText(count: number): string {
  return count === 1 ? '1 copy' : `${count} copies`
}
