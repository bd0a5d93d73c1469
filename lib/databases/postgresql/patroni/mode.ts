import { bestSource, derived, type Fact, isCertain, riskiest } from '../../../model/fact.ts'
import { waitsForNoStandby } from '../../../model/synchronous-commit.ts'
import { type Advice, type Failover, zonesOf } from '../../../model/topology.ts'
import type { Configuration } from '../../../server-config/configuration.ts'
import { parseYaml } from '../../../server-config/formats.ts'
import type { Dialect, Settings } from '../../../server-config/settings.ts'
import { longestDelay } from '../../../topology/failover-delay.ts'
import type { Layout } from '../../../topology/layout.ts'
import type { Reading } from '../../../topology/reading.ts'
import type { Mode } from '../../../topology/system.ts'
import { askCommits, commitsFix, stopsWaiting, waitsForStandbys } from '../commits.ts'
import { missingSettings } from './missing-settings.ts'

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
  'tags.nofailover',
  'tags.failover_priority',
]

const LEVEL_OF_ROLE =
  /\bALTER\s+(?:ROLE|USER)\s+(\S+)(?:\s+IN\s+DATABASE\s+\S+)?\s+SET\s+synchronous_commit(?:\s*=|\s+TO)[\s'"\\]*(\w+)/gi

export const PATRONI_WITH_STORE: Mode = {
  title: 'Patroni with a store of its own',
  decides: 'unknown',
  shownBy: (config) =>
    bestSource(
      config.settings(PATRONI).matching(/^(etcd3?|consul|zookeeper|exhibitor|raft)(\.|$)/),
      config.variables(
        /^(PATRONI_)?(ETCD3?|CONSUL|ZOOKEEPER)_(HOSTS?|URL|SRV|DISCOVERY_DOMAIN)$/,
        /./,
      ),
      config.mentions(/^\s*(etcd3?|consul|zookeeper|raft):|"(etcd3?|consul|zookeeper|raft)"\s*:/m),
    ),
}

export const PATRONI_ON_KUBERNETES: Mode = {
  title: 'Patroni',
  decides: 'kubernetes',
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
  read(database) {
    const settings = database.config.settings(PATRONI)
    return {
      ...commitsOf(database, settings),
      failover: { obstacle: obstacleOf(database, settings), delay: delayOf(settings) },
      doubt: settings.matching(/^bootstrap\.dcs\.standby\.cluster\./).some(({ value }) => value)
        ? "It starts as a standby cluster, and the objects don't show the primary that it follows."
        : settings.doubtAbout(...DECIDING),
      fixes: { askCommits: askCommits(database) },
    }
  },
}

function commitsOf(
  { name, servers, config }: Layout,
  settings: Settings,
): Pick<Reading, 'commits' | 'writeQuorum'> {
  const modes = [
    ...settings.booleans(`${DCS}.synchronous_mode`),
    ...settings
      .resolved(`${DCS}.synchronous_mode`)
      .flatMap((fact) => (fact.value === 'quorum' ? [derived(true, fact)] : [])),
  ]
  const stricts = settings.booleans(`${DCS}.synchronous_mode_strict`)
  const counts = settings.numbers(`${DCS}.synchronous_node_count`)
  const level = LEVELS.flatMap((path) => settings.resolved(path)).find(({ value }) =>
    waitsForNoStandby(value),
  )
  // A setting is taken at its worst: off for the loss of writes, and on for an outage.
  const [isOn, isStrict] = [modes, stricts].map((facts) => riskiest(facts, (value) => !value))
  const [mayBeOn, mayBeStrict] = [modes, stricts].map((facts) => riskiest(facts, (value) => value))
  const most = riskiest(counts, (count) => count)?.value ?? 1
  const fewest = Math.min(
    riskiest(counts, (count) => -count)?.value ?? 1,
    counts.some(isCertain) ? most : 1,
  )
  const isSurely = (fact: Fact<boolean> | undefined): boolean => !!fact?.value && isCertain(fact)
  const fix = commitsFix(
    zonesOf(servers).length === 3 && servers.length === 3,
    "Patroni's dynamic configuration",
    missingSettings({
      isOn: isSurely(isOn),
      isStrict: isSurely(isStrict),
      nodeCount: most,
      isLevelOff: level !== undefined,
    }),
  )
  const commits = { replica: 'standby', fix }
  if (level) return { commits: derived({ ...commits, confirmations: 0 }, level) }
  const loophole = isSurely(isStrict) ? exemptRole(name, config) : stopsWaiting(name, fix)
  const quorum = { servers: most + 1, reason: waitsForStandbys(name, most), fix }
  return {
    // These are only Patroni's first settings, so a missing one says nothing.
    commits:
      isOn && derived({ ...commits, confirmations: isOn.value ? fewest : 0, loophole }, isOn),
    writeQuorum:
      mayBeOn?.value && mayBeStrict?.value ? derived(quorum, mayBeOn, mayBeStrict) : undefined,
  }
}

/** The objects don't show which role the application has, so one role's setting is only a note. */
function exemptRole(name: string, config: Configuration): Advice | undefined {
  const [role] = Array.from(config.text.matchAll(LEVEL_OF_ROLE))
    .flatMap(([, one = '', level = '']) => (waitsForNoStandby(level) ? [one] : []))
    .map((one) => one.replaceAll('\\', ''))
    .toSorted()
  if (role === undefined) return undefined
  return {
    reason: `A script lets the role ${role} commit to ${name} without a standby. A failover can lose the last writes of this role.`,
    fix: `If its writes matter, remove the statement from the script, and run:\nALTER ROLE ${role} RESET synchronous_commit;`,
  }
}

/** A standby is promoted only after the lock of the old primary has expired. */
function delayOf(settings: Settings): Failover['delay'] {
  const fix = "Set in Patroni's dynamic configuration:\nttl: 30\nloop_wait: 10\nretry_timeout: 10"
  return longestDelay(settings.numbers(`${DCS}.ttl`), 'ttl', fix)
}

function obstacleOf({ name, parts }: Layout, settings: Settings): Fact<Advice> | undefined {
  const switches = (path: string): Fact<string>[] =>
    settings
      .booleans(path)
      .flatMap((fact) => (fact.value ? [derived(`${path.split('.').at(-1)}: true`, fact)] : []))
  const priorities = settings.numbers('tags.failover_priority')
  const tags = [
    ...switches('tags.nofailover'),
    // In synchronous mode, only a synchronous standby is promoted.
    ...(switches(`${DCS}.synchronous_mode`).length > 0 ? switches('tags.nosync') : []),
    ...(priorities.every(({ value }) => value === 0) ? priorities : []).map((fact) =>
      derived('failover_priority: 0', fact),
    ),
  ]
  // One of several workloads may be meant to stay a standby.
  const [setting] = [...switches(`${DCS}.pause`), ...(parts.length > 1 ? [] : tags)]
  if (!setting) return undefined
  const reason = `With ${setting.value}, no standby of ${name} is promoted. Without the primary's zone, writes stop.`
  return derived({ reason, fix: `Remove ${setting.value} from Patroni's configuration.` }, setting)
}
