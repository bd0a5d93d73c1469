/** Mistakes that keep Sentinel's failover from working, or undo it. */
import type { V1Container } from '@kubernetes/client-node'
import { bestSource, type Fact, isCertain } from '../../base/model/fact.ts'
import { zonesOf } from '../../base/model/topology.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { resolved } from '../../discovery/server-config/variables.ts'
import { type Member, objectOf, type Part } from '../../discovery/topology/parts.ts'
import type { Finding, Rule, Subject } from '../../discovery/topology/rule.ts'
import { keepsSending, sentinelDirectives, sentinelNumbers } from './in-scripts.ts'
import { VALKEY } from './settings.ts'

const DEFAULT_DOWN_AFTER_MS = 30_000
const NO_SNAPSHOTS = /^(""|'')?$/

const PRIMARY_RETURNS_EMPTY: Rule = {
  id: 'primary-returns-empty',
  severity: 'medium',
  summary:
    'A primary under Sentinel keeps no data on a disk, so its replicas copy an empty data set if it restarts before the failover.',
  find(subject) {
    const { name, config, servers, voters, around } = subject
    if (voters.length === 0 || servers.length < 2) return []
    const periods = ['master', 'primary'].flatMap((word) =>
      sentinelNumbers(config, `${word}-reboot-down-after-period`, 2),
    )
    if (periods.some(isCertain) && periods.every(({ value }) => value > 0)) return []
    const waits = sentinelNumbers(config, 'down-after-milliseconds', 2).map(({ value }) => value)
    const seconds = (waits.length > 0 ? Math.max(...waits) : DEFAULT_DOWN_AFTER_MS) / 1000
    return partsWith(subject, servers)
      .flatMap((part): Finding[] => {
        const isOff = savesNothing(around.configOf(part))
        const hasDisk = part.template.spec?.containers.some(
          (one) => mountsOf(one, part, 'restart').length > 0,
        )
        if (hasDisk && !isOff) return []
        const changes = [
          ...(hasDisk ? [] : ['Mount a volume at its data directory.']),
          ...(isOff
            ? ['Set in its configuration, in place of any other value:\nappendonly yes']
            : []),
        ]
        return [
          {
            reason: `${name} keeps no data on a disk. A primary that is back within ${seconds} s stays the primary, and empties its replicas.`,
            fix: `Let ${part.kind} ${part.name} keep its data. ${changes.join(' ')}`,
            object: objectOf(part),
          },
        ]
      })
      .slice(0, 1)
  },
}

const SENTINELS_FORGET_IDS: Rule = {
  id: 'sentinels-forget-ids',
  severity: 'medium',
  isDoubt: true,
  summary:
    'A new pod of Sentinel gets a new id while the others still count the old one, so a majority needs more votes than a lost zone leaves. Low if it is unclear whether a start script prevents that.',
  find(subject) {
    const { name, namespace, voters, around } = subject
    if (voters.length < 2) return []
    return partsWith(subject, voters).flatMap((part): Finding[] => {
      const config = around.configOf(part)
      // Operators reset the Sentinels that count too many.
      if (part.madeFor !== undefined || config.hasLabel(/managed-by$/, /operator/)) return []
      // Its file may come from a Secret, or from a ConfigMap that was not read.
      if (!config.mentions(/\bsentinel monitor\b|_(MASTER|PRIMARY)_(HOST|SET)=/)) return []
      const remedy = bestSource(
        keepsItsFile(part, config),
        sentinelDirectives(config, 'myid'),
        lastingAddresses(part, config),
        around.fromScripts(namespace, resetsSentinels) && 'guess',
      )
      if (remedy === 'field') return []
      if (remedy === 'guess') {
        const reason = `It is unclear whether a script keeps the Sentinels of ${name} from counting the ids of former pods.`
        const fix =
          'After a rollout, check that each Sentinel lists only the running ones:\nSENTINEL SENTINELS MASTER_NAME'
        return [{ severity: 'low', reason, fix, object: objectOf(part) }]
      }
      const where =
        part.kind === 'StatefulSet'
          ? `In StatefulSet ${part.name}`
          : `Make ${part.name} a StatefulSet. In it`
      return [
        {
          reason: `Each new Sentinel pod of ${name} gets a new id, and the others still count the old one. After a rollout, those that a lost zone leaves may be no majority.`,
          fix: `${where}, keep sentinel.conf on a claim and write it only once, or give each pod a fixed "sentinel myid". Then run on one Sentinel after another:\nSENTINEL RESET *`,
          object: objectOf(part),
        },
      ]
    })
  },
}

const PRIMARY_NAME_DISAPPEARS: Rule = {
  id: 'primary-name-disappears',
  severity: 'medium',
  summary:
    "Sentinel knows the servers by their pods' names, and their Service drops the name of a pod that isn't ready. The failover can then stall.",
  find(subject) {
    const { name, namespace, config, servers, voters, around } = subject
    const resolves =
      config
        .settings(VALKEY)
        .booleans('sentinel resolve-hostnames')
        .some(({ value }) => value) ||
      config.variables(/SENTINEL_RESOLVE_HOSTNAMES$/, /^yes$/).length > 0
    if (voters.length === 0 || servers.length < 2 || !resolves) return []
    const dropping = partsWith(subject, servers).flatMap(({ shared: { serviceName }, members }) =>
      around
        .servicesOf(members[0]?.pod ?? {})
        .filter(
          ({ metadata, spec }) =>
            metadata?.name === serviceName &&
            spec?.clusterIP === 'None' &&
            !spec.publishNotReadyAddresses,
        )
        .map(() => serviceName),
    )
    const words = config.text.split(/[^\w.-]+/)
    const isUsed = (service: string): boolean =>
      /hostname (-f|-d|--fqdn)/.test(config.text) ||
      words.some(
        (word) =>
          `${word}.`.includes(`.${service}.`) ||
          (word.startsWith(`${service}.`) && word.includes('.svc')),
      )
    return [...new Set(dropping)].filter(isUsed).map((service) => ({
      reason: `The Sentinels of ${name} resolve host names, and Service ${service} drops the name of a lost primary. The failover can stall until its zone is back.`,
      fix: `In the spec of Service ${service}:\npublishNotReadyAddresses: true`,
      object: `Service/${namespace}/${service}`,
      zones: zonesOf(servers),
      effect: 'outage',
    }))
  },
}

export const SENTINEL_RULES: readonly Rule[] = [
  PRIMARY_RETURNS_EMPTY,
  SENTINELS_FORGET_IDS,
  PRIMARY_NAME_DISAPPEARS,
]

function partsWith({ parts }: Subject, members: readonly Member[]): Part[] {
  return parts.filter((part) => part.members.some((one) => members.includes(one)))
}

function resetsSentinels(_all: string, workloads: readonly Configuration[]): boolean {
  return workloads.some((workload) => keepsSending(workload, /\bsentinel reset\b/i))
}

/** By default a server writes snapshots, but no append-only file. */
function savesNothing(config: Configuration): boolean {
  const settings = config.settings(VALKEY)
  const best = <T>(facts: readonly Fact<T>[]): readonly Fact<T>[] =>
    facts.some(isCertain) ? facts.filter(isCertain) : facts
  const appends = best(settings.booleans('appendonly'))
  if (appends.length > 0 && appends.every(({ value }) => value)) return false
  const lastSave = best(settings.values('save')).at(-1)?.value
  // Bitnami's image has no snapshots by default.
  const isOffByVariable =
    config.variables(/_AOF_ENABLED$/, /^no$/).length > 0 &&
    config.variables(/_RDB_POLICY$/, /\d/).length === 0
  return lastSave === undefined ? isOffByVariable : NO_SNAPSHOTS.test(lastSave)
}

/** The folders whose files outlast a restart of the node, or a new pod. */
function mountsOf(
  { volumeMounts = [] }: V1Container,
  { template }: Part,
  outlasts: 'restart' | 'pod',
): string[] {
  return volumeMounts
    .filter(({ name }) => {
      // A StatefulSet's template has no volumes for its claim templates.
      const volume = template.spec?.volumes?.find((one) => one.name === name)
      if (volume === undefined || volume.persistentVolumeClaim || volume.hostPath) return true
      const isOnDisk = volume.ephemeral ?? (volume.emptyDir && volume.emptyDir.medium !== 'Memory')
      return outlasts === 'restart' && Boolean(isOnDisk)
    })
    .map(({ mountPath }) => mountPath)
}

/** Sentinel writes its id into the file from which it was started. */
function keepsItsFile(part: Part, config: Configuration): boolean {
  const containers = part.template.spec?.containers ?? []
  const own = containers.filter(({ name, image }) => /sentinel/.test(`${name} ${image}`))
  const kept = (own.length > 0 ? own : containers).flatMap((one) => mountsOf(one, part, 'pod'))
  const commands = config.pods.flatMap((pod) => pod.commands)
  const file = commands
    .filter(({ program, value }) => program.endsWith('-sentinel') || value.includes('--sentinel'))
    .flatMap(({ value }) => value.filter((word) => /^\/[^$]*\.conf$/.test(word)))[0]
  if (file === undefined) return kept.length > 0
  const isReplaced = config
    .shellCommands('start')
    .some(
      ({ program, args, isAlwaysRun }) =>
        program === 'cp' &&
        isAlwaysRun &&
        !args.some((word) => /^(-[a-z]*[nu]|--no-clobber|--update)/.test(word)) &&
        args.some((word) => word.endsWith(file.slice(file.lastIndexOf('/')))) &&
        [file, file.replace(/\/[^/]*$/, '')].includes(args.at(-1)?.replace(/\/$/, '') ?? ''),
    )
  return !isReplaced && kept.some((folder) => file.startsWith(folder))
}

/** A Sentinel with a new id replaces the one that had its address. */
function lastingAddresses({ kind }: Part, config: Configuration): Fact<string>[] {
  const announced = [
    ...sentinelDirectives(config, 'announce-ip'),
    ...config.variables(/SENTINEL_ANNOUNCE_IP$/),
  ]
  const changes = announced
    .flatMap((one) => resolved(one, config.scriptVariables))
    .some(({ value }) => /podIP|POD_IP|hostname -i/i.test(value))
  return kind === 'StatefulSet' && !changes ? announced : []
}
