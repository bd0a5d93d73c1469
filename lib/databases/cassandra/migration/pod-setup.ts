/** Foresees the settings of a pod, by the rules of Docker's official image. */
import { posix } from 'node:path'
import { derived, type Fact, guessed, isCertain, parsed } from '../../../base/model/fact.ts'
import { parseImage } from '../../../base/std/image-name.ts'
import { isInside } from '../../../cluster/kube/mounts.ts'
import { Configuration } from '../../../discovery/server-config/configuration.ts'
import { repositoryOf } from '../../../discovery/server-config/ignored-variables.ts'
import type { Dialect } from '../../../discovery/server-config/settings.ts'
import type { PodSetup } from '../../../migrate/facts.ts'
import { PROTECTIONS, withoutPackage } from '../../../migrate/protections.ts'
import { CASSANDRA, RACKDC } from '../settings.ts'
import { directoriesOf } from '../storage.ts'
import { judgeStart, type PodPlace, type ReadSetting } from './judge-start.ts'
import { type PodStart, type StartFile, STORAGE } from './pod-start.ts'

/** The keys that the entry point takes from variables, and that matter here. */
const FROM_VARIABLES = new Set([
  'cluster_name',
  'num_tokens',
  'endpoint_snitch',
  'seeds',
  'dc',
  'rack',
])
const CASSANDRA_USER = 999

export function setupOf(start: PodStart, place: PodPlace): PodSetup {
  const file = start.file('cassandra.yaml', 'cassandra.config')
  const rackFile = start.file('cassandra-rackdc.properties', 'cassandra-rackdc.properties')
  const yaml = readerOf(start, file, CASSANDRA)
  const tag = /^\d+(\.\d+){0,2}(?=$|-)/.exec(parseImage(start.container.image ?? '').tag ?? '')?.[0]
  const isOld = /^[23]/.test(tag ?? '')
  const snitch = yaml('endpoint_snitch', 'SimpleSnitch')
  const protections = PROTECTIONS.map(({ name, off, byDefault = off }) => {
    const nested = yaml(`${name}.class_name`)
    return [name, nested.value === '' ? yaml(name, byDefault) : nested] as const
  })
  const noRacks = /Simple|Ec2/.test(snitch.value)
    ? `${snitch.value} ignores that variable, so also set CASSANDRA_ENDPOINT_SNITCH to GossipingPropertyFileSnitch.`
    : undefined
  return {
    settings: {
      cluster_name: yaml('cluster_name', 'Test Cluster'),
      num_tokens: yaml('num_tokens', file.text === undefined ? (isOld ? '256' : '16') : '1'),
      partitioner: yaml('partitioner', 'Murmur3Partitioner'),
      version:
        tag === undefined
          ? undefined
          : (start.isOfficial || start.config.isBitnami ? parsed : guessed)(tag),
      ...locationOf(snitch, readerOf(start, rackFile, RACKDC), place.zone, isOld),
      ...Object.fromEntries(protections),
    },
    ignored: {
      CASSANDRA_CLUSTER_NAME: whyIgnored(file, 'cluster_name'),
      CASSANDRA_NUM_TOKENS: whyIgnored(file, 'num_tokens'),
      CASSANDRA_DC: noRacks ?? whyIgnored(rackFile, 'dc'),
      CASSANDRA_RACK: noRacks ?? whyIgnored(rackFile, 'rack'),
    },
    ...directoriesIn(start, file, yaml),
    findings: judgeStart(start, [file, rackFile], yaml, place),
    mayWrite: (path, owner) => mayWrite(start, path, owner),
  }
}

function whyIgnored({ text, takesVariables }: StartFile, key: string): string | undefined {
  if (!takesVariables) return `This pod ignores that variable, so set ${key} in its file instead.`
  const hasKey = text === undefined || new RegExp(`(^(# )?|- )${key}[:=]`, 'm').test(text)
  return hasKey ? undefined : `That variable has an effect only if your file has a line for ${key}.`
}

function readerOf(start: PodStart, file: StartFile, dialect: Dialect): ReadSetting {
  const settings = file.config.settings(dialect)
  return (name, byDefault = '') => {
    const isPassed = FROM_VARIABLES.has(name) && whyIgnored(file, name) === undefined
    const variable = isPassed ? start.variable(`CASSANDRA_${name.toUpperCase()}`) : undefined
    if (variable) return derived(withoutPackage(variable.value), variable)
    // Without the variable, the entry point makes each node its own seed.
    const path = name === 'seeds' && !isPassed ? 'seed_provider.parameters.seeds' : name
    const found = settings.resolved(path).findLast((one) => one.value !== '') ?? parsed(byDefault)
    const value = withoutPackage(found.value)
    const isEdited = [name.split('.')[0] ?? '', value].some(
      (word) => word !== '' && file.edits.includes(word.toLowerCase()),
    )
    return file.isUnknown || isEdited ? guessed(value) : derived(value, found)
  }
}

function locationOf(
  snitch: Fact<string>,
  rackdc: ReadSetting,
  zone: string,
  isOld: boolean,
): PodSetup['settings'] {
  if (snitch.value === 'GossipingPropertyFileSnitch' || !isCertain(snitch))
    return { datacenter: rackdc('dc', 'dc1'), rack: rackdc('rack', 'rack1') }
  if (snitch.value === 'SimpleSnitch')
    return { datacenter: parsed('datacenter1'), rack: parsed('rack1') }
  if (!snitch.value.startsWith('Ec2')) return {}
  const [scheme, suffix] = [rackdc('ec2_naming_scheme'), rackdc('dc_suffix')]
  const isLegacy = isOld || scheme.value === 'legacy'
  const region = zone.slice(0, -1)
  return {
    datacenter: derived(
      (isLegacy ? region.replace(/-1$/, '') : region) + suffix.value,
      scheme,
      suffix,
    ),
    rack: derived(isLegacy ? zone.replace(/.*-/, '') : zone, scheme),
  }
}

function directoriesIn(
  start: PodStart,
  file: StartFile,
  yaml: ReadSetting,
): Pick<PodSetup, 'data' | 'commitLog'> {
  const server = {
    repository: repositoryOf(start.container),
    config: new Configuration([start.config]),
  }
  const [ofData, ofLog] = directoriesOf(server)
  const storage = start.option('cassandra.storagedir')
  const mayMove =
    file.edits.includes(STORAGE) ||
    start.commands.some(({ program }) => /^(ln|mv|rsync)$/.test(program)) ||
    start.container.volumeMounts?.some(({ subPathExpr }) => subPathExpr)
  const read = (
    name: string,
    folder: string,
    ofImage = posix.join(STORAGE, folder),
  ): Fact<string> => {
    const fact = yaml(name, storage === undefined ? ofImage : posix.join(storage, folder))
    // The official image has this link.
    const value = fact.value.replaceAll(/\/opt\/cassandra\/data(?=\/)/g, STORAGE)
    return mayMove || !value.startsWith('/') ? guessed(value) : derived(value, fact)
  }
  const data = read('data_file_directories', 'data', ofData?.byDefault)
  const paths = `${data.value},${yaml('local_system_data_file_directory').value}`
  return {
    data: derived(paths.match(/\/[^,\]]*/g) ?? [], data),
    commitLog: read('commitlog_directory', 'commitlog', ofLog?.byDefault),
  }
}

/** If the entry point starts as root, it gives its storage folder to Cassandra's user, and no other. */
function mayWrite(
  { pod, container, commands, isOfficial }: PodStart,
  path: string,
  owner: number,
): boolean {
  const {
    fsGroup,
    supplementalGroups,
    runAsUser = 0,
  } = Object.assign({}, pod.spec?.securityContext, container.securityContext)
  const isArranged = commands.some(
    ({ program, args }) =>
      /^ch(own|mod)$/.test(program) || (program === 'cassandra' && args.includes('-R')),
  )
  if (!isOfficial || isArranged || (fsGroup ?? supplementalGroups) !== undefined) return true
  return runAsUser === 0 ? isInside(path, STORAGE) || owner === CASSANDRA_USER : owner === runAsUser
}
