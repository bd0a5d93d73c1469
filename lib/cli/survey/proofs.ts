import type { Candidate } from '../../discovery/existing/candidate.ts'
import { asCandidates, fullName } from '../../discovery/existing/candidates.ts'
import { protocolsOf } from '../../discovery/existing/protocol.ts'
import type { DiscoveredDatabase } from '../../discovery/topology/discover.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { zonesOf } from '../../base/model/topology.ts'
import type { ClusterView } from '../../discovery/topology/read-cluster.ts'

interface Place {
  readonly context?: string
  readonly kubeconfig?: string
}

/** The command that tests each running database with a driver and several zones, by its name. */
export function proofsOf(
  subjects: readonly DiscoveredDatabase[],
  { isPlanned, nodes }: ClusterView,
  { context = 'NAME', kubeconfig }: Place,
): Record<string, string> {
  if (isPlanned) return {}
  const isEks = nodes.some(
    ({ spec, status }) =>
      spec?.providerID?.startsWith('aws:') && status?.nodeInfo?.kubeletVersion?.includes('-eks-'),
  )
  const where = [
    `--target ${isEks ? 'eks' : 'kubeconfig'} --context ${shellWord(context)}`,
    ...(kubeconfig === undefined ? [] : [`--kubeconfig ${shellWord(kubeconfig)}`]),
  ].join(' ')
  const names = testable(subjects)
    .filter(({ servers }) => zonesOf(servers.flatMap(({ members }) => members)).length > 1)
    .map(fullName)
  // The lab needs no consent, and a run finds it by its name.
  const [, lab] = /^zonefall-lab-(.+)$/.exec(context) ?? []
  const isUsual = lab === undefined || lab === (process.env['ZONEFALL_LAB'] ?? 'default')
  const run = `${isUsual ? '' : `ZONEFALL_LAB=${shellWord(lab)} `}npx zonefall run`
  return Object.fromEntries(
    names.map((name) => [
      name,
      `${run} --existing ${shellWord(name)} ${lab === undefined ? where : '--target lab'}`,
    ]),
  )
}

/** The command that tests a copy of a running database on the lab. */
export function copyCommand(
  database: Pick<Candidate, 'namespace' | 'name'>,
  { context = 'NAME', kubeconfig }: Place,
): string {
  const words = [
    '--copy-of',
    fullName(database),
    '--context',
    context,
    ...(kubeconfig === undefined ? [] : ['--kubeconfig', kubeconfig]),
  ]
  // A copy can't run on its original's lab.
  const isOwnLab = context === `zonefall-lab-${process.env['ZONEFALL_LAB'] ?? 'default'}`
  return `${isOwnLab ? 'ZONEFALL_LAB=copy ' : ''}npx zonefall run ${words.map(shellWord).join(' ')}`
}

/** The full names of the databases that zonefall has a driver for. */
export function withDriver(subjects: readonly DiscoveredDatabase[]): Set<string> {
  return new Set(testable(subjects).map(fullName))
}

function testable(subjects: readonly DiscoveredDatabase[]): Candidate[] {
  const all = asCandidates(new Map(subjects.map((one) => [one, one.proxies])))
  return all.filter((one) => protocolsOf(one).length > 0)
}
