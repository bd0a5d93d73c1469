import { bestSource, derived, type Fact, isCertain, riskiest } from '../../../base/model/fact.ts'
import { waitsForNoStandby } from '../../../base/model/synchronous-commit.ts'
import { type Advice, type Failover, zonesOf } from '../../../base/model/topology.ts'
import { parseYaml } from '../../../discovery/server-config/formats.ts'
import type { Dialect, Settings } from '../../../discovery/server-config/settings.ts'
import { longestDelay } from '../../../discovery/topology/failover-delay.ts'
import type { Layout } from '../../../discovery/topology/layout.ts'
import type { Reading } from '../../../discovery/topology/reading.ts'
import type { Mode } from '../../../discovery/topology/system.ts'
import { exemptionsIn, exemptRole } from '../commit-statements.ts'
import { askCommits, commitsFix, stopsWaiting, waitsForStandbys } from '../commits.ts'
import { missingSettings } from './missing-settings.ts'
import { type TaggedServer, TAGS, tagsOf } from './tags.ts'
import { patroniInCopy } from './in-copy.ts'

export const PATRONI: Dialect = {
  files: /\.(ya?ml|json)(\.(tm?pl|template))?$|^patroni\.conf$|^(PATRONI|SPILO)_CONFIGURATION$/,
  parse: parseYaml,
  isNested: true,
  // Patroni's parameters override PostgreSQL's own files, except the one that ALTER SYSTEM writes.
  baseFiles: /(?<!\.auto)\.conf$/,
  // These hold for one session, function or role. A SET for a whole server or database stays.
  ignoredText:
    /\bPGOPTIONS=(?:"[^"]*"|'[^']*'|\S*)|\bSET(?<!\bALTER\s+(?:SYSTEM|(?:DATABASE|(?:ROLE|USER)\s+ALL)\b[^;\n]{0,200})\s{1,200}SET)\s+(?:(?:LOCAL|SESSION)\s+)?synchronous_commit\b/gi,
}

/** Patroni takes its dynamic configuration from here, and only at the first start. */
const DCS = 'bootstrap.dcs'
const LEVELS = [`${DCS}.postgresql`, 'postgresql'].map(
  (path) => `${path}.parameters.synchronous_commit`,
)
const DECIDING = [
  ...LEVELS,
  ...['mode', 'mode_strict', 'node_count'].map((name) => `${DCS}.synchronous_${name}`),
  `${DCS}.pause`,
  ...TAGS,
]

/** The variables by which Patroni and Spilo find an etcd, Consul or ZooKeeper. */
export const STORE_VARIABLE =
  /^(PATRONI_)?(ETCD3?|CONSUL|ZOOKEEPER)_(HOSTS?|URL|PROXY|SRV|DISCOVERY_DOMAIN)$/

export const PATRONI_WITH_STORE: Mode = {
  title: 'Patroni with a store of its own',
  inCopy: patroniInCopy,
  decides: 'unknown',
  shownBy: (config) =>
    bestSource(
      config.settings(PATRONI).matching(/^(etcd3?|consul|zookeeper|exhibitor|raft)(\.|$)/),
      config.variables(STORE_VARIABLE, /./),
      config.mentions(/^\s*(etcd3?|consul|zookeeper|raft):|"(etcd3?|consul|zookeeper|raft)"\s*:/m),
    ),
}

export const PATRONI_ON_KUBERNETES: Mode = {
  title: 'Patroni',
  decides: 'kubernetes',
  inCopy: patroniInCopy,
  shownBy: (config) =>
    bestSource(
      config.hasImage(/patroni|spilo/) ||
        config.hasContainer(/patroni/) ||
        config.hasFile(/patroni/),
      config.hasLabel(/^application$/, /^spilo$/),
      config.hasLabel(/^postgres-operator\.crunchydata\.com\//),
      config.variables(/^(PATRONI|SPILO)_/),
      config.runs(/^patroni$/),
      config.mentions(/patroni|spilo/i),
    ),
  roleOf(workload) {
    const { noFailover } = tagsOf(workload.settings(PATRONI))
    return noFailover && derived({ mayLead: false }, noFailover)
  },
  read(database, around) {
    const settings = database.config.settings(PATRONI)
    const servers = database.parts.flatMap((part) => {
      const tags = tagsOf(around.configOf(part).settings(PATRONI))
      return part.members
        .filter((member) => database.servers.includes(member))
        .map((member): TaggedServer => ({ ...member, ...tags }))
    })
    return {
      ...commitsOf(database, servers, settings),
      failover: { obstacle: obstacleOf(database, servers, settings), delay: delayOf(settings) },
      doubt: settings.matching(/^bootstrap\.dcs\.standby\.cluster\./).some(({ value }) => value)
        ? "It starts as a standby cluster, and the objects don't show the primary that it follows."
        : settings.doubtAbout(...DECIDING),
      fixes: { askCommits: askCommits(database) },
    }
  },
}

function commitsOf(
  { name, config }: Layout,
  servers: readonly TaggedServer[],
  settings: Settings,
): Pick<Reading, 'commits' | 'writeQuorum'> {
  const modes = synchronousModes(settings)
  const stricts = settings.booleans(`${DCS}.synchronous_mode_strict`)
  const counts = settings.numbers(`${DCS}.synchronous_node_count`)
  const level = LEVELS.flatMap((path) => settings.resolved(path)).find(({ value }) =>
    waitsForNoStandby(value),
  )
  // A setting is taken at its worst: off for the loss of writes, and on for an outage.
  const [isOn, isStrict] = [modes, stricts].map((facts) => riskiest(facts, (value) => !value))
  const [mayBeOn, mayBeStrict] = [modes, stricts].map((facts) => riskiest(facts, (value) => value))
  const confirmers = servers.filter(({ noSync }) => !noSync).map((server) => server.name)
  // Patroni lowers synchronous_node_count to the standbys that are left, in strict mode to 1.
  const wanted = counts.some(isCertain) ? counts.map(({ value }) => value) : [1]
  const fewest = Math.max(1, Math.min(...wanted, confirmers.length - 1))
  const isSurely = (fact: Fact<boolean> | undefined): boolean => !!fact?.value && isCertain(fact)
  const fix = commitsFix(
    zonesOf(servers).length === 3 && servers.length === 3,
    "Patroni's dynamic configuration",
    missingSettings({
      isOn: isSurely(isOn),
      isStrict: isSurely(isStrict),
      isLevelOff: level !== undefined,
    }),
  )
  const commits = { replica: 'standby', fix }
  if (level) return { commits: derived({ ...commits, confirmations: 0 }, level) }
  const loophole = isSurely(isStrict)
    ? exemptRole(name, exemptionsIn(config.text))
    : stopsWaiting(name, fix)
  const barred = servers.find(({ noSync }) => noSync)
  const quorum = {
    servers: 2,
    reason: waitsForStandbys(name, 1),
    fix,
    // Without any confirmer, the obstacle to a failover names the tag.
    ...(barred?.noSync &&
      confirmers.length > 0 && {
        among: confirmers,
        reason: `${waitsForStandbys(name, 1)} With ${barred.noSync.value}, ${barred.owner.name} doesn't count.`,
        fix: `Run servers without ${barred.noSync.value} in 3 zones.`,
      }),
  }
  // A tag can clear a risk of lost writes, so a guess at one leaves a doubt.
  const tags = servers.flatMap(({ noFailover, noSync }) => [noFailover, noSync])
  return {
    // These are only Patroni's first settings, so a missing one says nothing.
    commits:
      isOn &&
      derived(
        { ...commits, confirmations: isOn.value ? fewest : 0, confirmers, loophole },
        isOn,
        ...tags,
      ),
    writeQuorum:
      mayBeOn?.value && mayBeStrict?.value ? derived(quorum, mayBeOn, mayBeStrict) : undefined,
  }
}

function synchronousModes(settings: Settings): Fact<boolean>[] {
  return [
    ...settings.booleans(`${DCS}.synchronous_mode`),
    ...settings
      .resolved(`${DCS}.synchronous_mode`)
      .flatMap((fact) => (fact.value === 'quorum' ? [derived(true, fact)] : [])),
  ]
}

/** A standby is promoted only after the lock of the old primary has expired. */
function delayOf(settings: Settings): Failover['delay'] {
  const fix = "Set in Patroni's dynamic configuration:\nttl: 30\nloop_wait: 10\nretry_timeout: 10"
  return longestDelay(settings.numbers(`${DCS}.ttl`), 'ttl', fix)
}

function obstacleOf(
  { name }: Layout,
  servers: readonly TaggedServer[],
  settings: Settings,
): Fact<Advice> | undefined {
  const obstacle = (setting: Fact<string>, workload?: string): Fact<Advice> => {
    const [where, which] = workload ? [` in ${workload}`, ' in another zone'] : ['', '']
    const reason = `With ${setting.value}${where}, no standby of ${name}${which} is promoted. Without the primary's zone, writes stop.`
    const fix = `Remove ${setting.value} from Patroni's configuration${where}.`
    return derived({ reason, fix }, setting)
  }
  const pause = settings.booleans(`${DCS}.pause`).find(({ value }) => value)
  if (pause) return obstacle(derived('pause: true', pause))
  // In synchronous mode, only a synchronous standby is promoted.
  const needsSync = synchronousModes(settings).some(({ value }) => value)
  const tagOf = ({ noFailover, noSync }: TaggedServer): Fact<string> | undefined =>
    noFailover ?? (needsSync ? noSync : undefined)
  const candidates = servers.filter((server) => !tagOf(server))
  const zones = zonesOf(candidates)
  const barred = servers.find((one) => tagOf(one) && !zones.some((zone) => zone === one.zone))
  const tag = barred && tagOf(barred)
  if (!tag || zones.length > 1) return undefined
  return obstacle(tag, candidates.length > 0 ? barred.owner.name : undefined)
}
