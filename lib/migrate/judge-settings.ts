/** Compares the settings of each node with those that its pod will have. */
import { isCertain } from '../base/model/fact.ts'
import { listOf } from '../base/std/list-of.ts'
import { shellWord } from '../base/std/shell-word.ts'
import type { SourceNode } from './facts.ts'
import { type Finding, forNodes, refuse, warn } from './finding.ts'
import { dataVolumeIds, type Placement } from './place-nodes.ts'
import { AUTHENTICATOR, isWeaker } from './protections.ts'

/** The data records these settings, and Cassandra doesn't start with other values. */
const RECORDED = [
  {
    id: 'cluster-name',
    name: 'cluster_name',
    title: 'cluster name',
    variable: 'CASSANDRA_CLUSTER_NAME',
  },
  { id: 'datacenter', name: 'datacenter', title: 'datacenter', variable: 'CASSANDRA_DC' },
  { id: 'rack', name: 'rack', title: 'rack', variable: 'CASSANDRA_RACK' },
  {
    id: 'num-tokens',
    name: 'num_tokens',
    title: 'number of tokens',
    variable: 'CASSANDRA_NUM_TOKENS',
  },
  { id: 'partitioner', name: 'partitioner', title: 'partitioner', variable: undefined },
] as const

export function judgeSettings(placements: readonly Placement[]): Finding[] {
  const sets = [...Map.groupBy(placements, ({ pod }) => pod.statefulSet).values()]
  return [
    ...sets.flatMap((set) => RECORDED.flatMap((setting) => judgeRecorded(set, setting) ?? [])),
    ...forNodes(placements, (one, who) => [
      judgeVersion(one, who),
      judgeProtections(one, who),
      ...one.setup.findings,
      unreadOfNode(one, who),
      unreadOfPod(one),
    ]),
  ]
}

/** The answer of the port counts more than the file, which may have changed since the start. */
export function protectionsOfNode({ report }: Pick<SourceNode, 'report'>): Record<string, string> {
  const { [AUTHENTICATOR]: named, ...others } = report?.protections ?? {}
  const demandsLogin = report?.demandsLogin ?? named !== undefined
  return demandsLogin ? { [AUTHENTICATOR]: named ?? 'PasswordAuthenticator', ...others } : others
}

function settingsOf(node: SourceNode): Record<string, string | undefined> {
  const { identity, report } = node
  return {
    cluster_name: identity?.clusterName,
    datacenter: identity?.datacenter,
    rack: identity?.rack,
    num_tokens: identity?.tokens.length ? String(identity.tokens.length) : undefined,
    partitioner: identity?.partitioner,
    version: report?.version,
    ...protectionsOfNode(node),
  }
}

function shownBy({ setup }: Placement, name: string): string | undefined {
  const fact = setup.settings[name]
  return fact && isCertain(fact) ? fact.value : undefined
}

function judgeRecorded(
  set: readonly Placement[],
  { id, name, title, variable }: (typeof RECORDED)[number],
): Finding | undefined {
  const known = set.flatMap((one) => {
    const value = settingsOf(one.node)[name]
    return value === undefined ? [] : [{ ...one, value, shown: shownBy(one, name) ?? value }]
  })
  const wrong = known.filter(({ value, shown }) => value !== shown)
  const [first] = wrong
  if (!first) return undefined
  const text = wrong
    .map(
      ({ node, value, shown }) =>
        `The data of ${node.instanceId} has the ${title} ${value}, but the manifest says ${shown}. Cassandra would refuse to start.`,
    )
    .join('\n')
  if (variable === undefined)
    return refuse(id, text, `Give the pods a cassandra.yaml with the ${name} of the instances.`)
  const lines = known.every(({ value }) => value === first.value)
    ? [`Set ${variable} to ${first.value} in ${first.pod.origin}.`]
    : [
        `Each pod needs its own ${title}. Use a StatefulSet for each, or put these lines before "exec" in the command in ${first.pod.origin}:`,
        '  case $HOSTNAME in',
        ...known.map(
          ({ pod, value }) => `    ${pod.name}) export ${variable}=${shellWord(value)} ;;`,
        ),
        '  esac',
      ]
  return refuse(id, text, [...lines, first.setup.ignored[variable] ?? []].flat().join('\n'))
}

function judgeVersion(placement: Placement, who: string): Finding | undefined {
  const [before, now] = [placement.node.report?.version, shownBy(placement, 'version')]
  if (before === undefined || now === undefined) return undefined
  const [major = 0, minor = 0] = before.split('.').map((part) => Number.parseInt(part, 10))
  const [nextMajor = 0, nextMinor = minor] = now.split('.').map(Number)
  const step = nextMajor - major || nextMinor - minor
  if (step === 0) return undefined
  const text = `The data of ${who} is of Cassandra ${before}, but the image has ${now}.`
  const todo = `Set the image's tag to ${before} in ${placement.pod.origin}, and upgrade after the migration.`
  return step < 0 || nextMajor > major + 1
    ? refuse('version', `${text} Cassandra supports no such change.`, todo)
    : warn('version', `${text} The migration would also be an upgrade.`, todo)
}

function judgeProtections(placement: Placement, who: string): Finding | undefined {
  const lost = Object.entries(protectionsOfNode(placement.node)).filter(([name, value]) =>
    isWeaker(name, value, shownBy(placement, name) ?? value),
  )
  if (lost.length === 0) return undefined
  return refuse(
    'unprotected',
    `The pods of ${placement.pod.statefulSet} would be more open than ${who}. They lack ${listOf(lost.map(([name]) => name))}.`,
    [
      "Give the pods the instances' cassandra.yaml, as the sample cassandra-from-ec2 does. They need these settings:",
      ...lost.map(([name, value]) => `  ${name}: ${value}`),
    ].join('\n'),
  )
}

function unreadOfNode({ node, moves }: Placement, who: string): Finding | undefined {
  const isPlaced =
    dataVolumeIds(node).length > 0 || node.report?.directories?.some((one) => one.obstacle)
  const parts = [
    isPlaced ? [] : 'where the data lies, and on which file system',
    node.report?.protections ? [] : 'the settings for authentication and encryption',
    node.report?.tables ? [] : 'the version and the tables',
  ].flat()
  const leavesVolumes = !isPlaced && moves.length > 0 && moves.length < node.volumes.length
  // Otherwise, `identity-unknown` says it all.
  if (parts.length === 0 || (!node.identity && !leavesVolumes)) return undefined
  return warn(
    'unread',
    `On ${who}, zonefall could not read ${parts.join('; ')}.${leavesVolumes ? ' The volumes that you have not named stay behind.' : ''}`,
    'Let --on-instance read cassandra.yaml and the data directories, for example with sudo. Otherwise, compare these with the manifests yourself, and set --fs-type unless it is ext4.',
  )
}

function unreadOfPod(placement: Placement): Finding | undefined {
  const { node, pod, setup } = placement
  const names = Object.entries(settingsOf(node))
    .filter(([name, value]) => value !== undefined && shownBy(placement, name) === undefined)
    .map(([name]) => name)
  if (!isCertain(setup.data)) names.push('data_file_directories')
  if (names.length === 0) return undefined
  return warn(
    'unread',
    `The manifests don't show for certain which ${listOf(names)} the pods of ${pod.statefulSet} will have.`,
    'Compare these with the instances yourself. A mistake in them shows only after the drain.',
  )
}
