// oxlint-disable typescript/no-misused-spread -- Kubernetes' objects are plain data here
/** Makes up databases and their neighbours. Only what the API server refuses is left out. */
import type {
  V1LabelSelector,
  V1NodeSelectorRequirement,
  V1PodAffinityTerm,
  V1TopologySpreadConstraint,
} from '@kubernetes/client-node'
import type { Random } from '../../lib/base/std/random.ts'
import { HOSTNAME_LABEL } from '../../lib/cluster/kube/autoscalers.ts'
import { REGION_LABEL, ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { DB_TAINT, ZONE_LABELS } from './eks-nodes.ts'
import type { Labels, Placement, Role, Workload } from './workloads.ts'

type Outline = Pick<Workload, 'kind' | 'name' | 'count' | 'container' | 'roles'>

/** A pod's labels, and those by which a careful author would select the pods to spread. */
interface Choice {
  readonly own: Labels
  readonly wanted: Labels
}

const BOTH: readonly Role[] = ['voter', 'server']
const set = (
  name: string,
  count: number,
  container: Outline['container'],
  roles = BOTH,
): Outline => ({
  kind: 'StatefulSet',
  name,
  count,
  container,
  roles,
})
const withVariable = (image: string, name: string, value: string): Outline['container'] => ({
  image,
  env: [{ name, value }],
})
const etcd = (hosts: readonly string[]): Outline['container'] =>
  withVariable('etcd', 'ETCD_INITIAL_CLUSTER', hosts.map((one) => `n=http://${one}:2380`).join())
const GALERA = {
  image: 'mariadb-galera',
  env: [
    { name: 'MARIADB_GALERA_CLUSTER_ADDRESS', value: 'gcomm://db' },
    { name: 'MARIADB_GALERA_CLUSTER_NAME', value: 'db' },
  ],
}
const GARBD = {
  image: 'mariadb-galera',
  command: ['garbd', '--address', 'gcomm://db', '--group', 'db'],
}
const kafka = (role: string): Outline['container'] =>
  withVariable('kafka', 'KAFKA_PROCESS_ROLES', role)

const DATABASES: readonly ((random: Random) => Outline[])[] = [
  (random) => [set('db', random.pick([2, 3, 3, 3, 4, 5, 5, 6, 7]), GALERA)],
  () => [set('db', 3, withVariable('cassandra:5.0', 'CASSANDRA_SEEDS', 'db-0.db'))],
  (random) => {
    const [servers = 2, arbiters = 1] = random.pick([[2], [2], [2], [3], [4], [3, 2]])
    const arbiter = set('db-garbd', arbiters, GARBD, ['voter'])
    return [set('db', servers, GALERA), { ...arbiter, kind: 'Deployment' }]
  },
  () => {
    const names = ['db1', 'db2', 'db3']
    return names.map((name) => set(name, 1, etcd(names)))
  },
  () => {
    const container = etcd(['db-0.db', 'db-1.db', 'db-2.db', 'more-0.more', 'more-1.more'])
    return [set('db', 3, container), set('more', 2, container)]
  },
  () => [
    set('db-broker', 3, kafka('broker'), ['server']),
    set('db-controller', 3, kafka('controller'), ['voter']),
  ],
]

export function generateCase(random: Random): Workload[] {
  const outlines = random.pick(DATABASES)(random)
  const common = chance(random, 0.85) ? { release: 'shop' } : {}
  // A chart gives all its workloads the same rules, and people write each one's own.
  const isChart = chance(random, 0.7)
  // These pods need a rule that counts them all.
  const wanted = outlines.some(({ count }) => count === 1) ? common : undefined
  const members = outlines.map((outline, index) => {
    const labels = { app: outline.name, ...common }
    const own = random.fork(outline.name)
    const rules = rulesFor(random.fork(isChart ? 'chart' : `rules of ${index}`), labels, wanted)
    const nodes = nodesFor(own, outlines.length > 1 ? index : undefined)
    return { ...outline, namespace: 'shop', labels, placement: joined(rules, nodes) }
  })
  const neighbours = (['Job', 'Deployment'] as const)
    .filter(() => chance(random, 0.25))
    .map((kind): Workload => {
      const name = kind === 'Job' ? 'set-up' : 'web'
      const labels = random.pick([
        members[0]?.labels ?? {},
        { app: name, ...common },
        { app: name },
      ])
      const rules = chance(random, 0.3) ? rulesFor(random, labels) : {}
      return {
        kind,
        name,
        namespace: chance(random, 0.2) ? 'tools' : 'shop',
        count: random.pick([1, 1, 2, 3]),
        labels,
        placement: joined(rules, nodesFor(random)),
        container: { image: 'tools' },
        roles: [],
      }
    })
  return [...members, ...neighbours]
}

/** The same with classes that make volumes at once. A workload that is tied to a zone often has a class for it. */
export function withImmediateClasses(workloads: readonly Workload[], random: Random): Workload[] {
  return workloads.map((workload) => {
    const zone = chance(random, 0.7) ? workload.placement.nodeSelector?.[ZONE_LABEL] : undefined
    return workload.kind === 'StatefulSet' ? { ...workload, immediate: { zone } } : workload
  })
}

function chance(random: Random, probability: number): boolean {
  return random.next() < probability
}

function sometimes<T extends object>(random: Random, probability: number, fields: T): Partial<T> {
  return chance(random, probability) ? fields : {}
}

function joined(rules: Placement, nodes: Placement): Placement {
  return { ...rules, ...nodes, affinity: { ...rules.affinity, ...nodes.affinity } }
}

function zoneKey(random: Random): string {
  return chance(random, 0.6) ? ZONE_LABEL : random.pick(Object.keys(ZONE_LABELS))
}

/** The rules about other pods. */
function rulesFor(random: Random, own: Labels, wanted = own): Placement {
  const labels = { own, wanted }
  const constraints = [
    ...(chance(random, 0.8) ? [constraint(random, labels, zoneKey(random))] : []),
    ...(chance(random, 0.15)
      ? [constraint(random, labels, random.pick([HOSTNAME_LABEL, REGION_LABEL, zoneKey(random)]))]
      : []),
  ]
  const terms = (probability: number, key: string): V1PodAffinityTerm[] =>
    chance(random, probability) ? [term(random, labels, key)] : []
  const apart = [
    ...terms(0.25, zoneKey(random)),
    ...terms(0.25, HOSTNAME_LABEL),
    ...terms(0.01, REGION_LABEL),
  ]
  const together = terms(0.06, random.pick([zoneKey(random), zoneKey(random), HOSTNAME_LABEL]))
  const preferred = terms(0.15, zoneKey(random)).map((one) => ({
    weight: 100,
    podAffinityTerm: one,
  }))
  return {
    topologySpreadConstraints: [
      ...new Map(constraints.map((one) => [one.topologyKey, one])).values(),
    ],
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: apart,
        preferredDuringSchedulingIgnoredDuringExecution: preferred,
      },
      podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: together },
    },
  }
}

function constraint(
  random: Random,
  labels: Choice,
  topologyKey: string,
): V1TopologySpreadConstraint {
  const isHard = chance(random, 0.92)
  const policy = (): string => random.pick(['Honor', 'Ignore'])
  const { mismatchLabelKeys: _onlyInTerms, ...pods } = podsFor(random, labels)
  return {
    topologyKey,
    maxSkew: random.pick([1, 1, 1, 1, 1, 1, 2, 3]),
    whenUnsatisfiable: isHard ? 'DoNotSchedule' : 'ScheduleAnyway',
    ...pods,
    ...sometimes(random, isHard ? 0.4 : 0, { minDomains: random.pick([2, 3, 3, 3, 3, 4]) }),
    ...sometimes(random, 0.25, { nodeAffinityPolicy: policy() }),
    ...sometimes(random, 0.25, { nodeTaintsPolicy: policy() }),
  }
}

function term(random: Random, labels: Choice, topologyKey: string): V1PodAffinityTerm {
  const namespaceSelector = random.pick<V1LabelSelector>([
    {},
    { matchLabels: { 'kubernetes.io/metadata.name': random.pick(['shop', 'tools']) } },
    { matchLabels: { team: random.pick(['sales', 'platform']) } },
    { matchExpressions: [{ key: 'team', operator: random.pick(['Exists', 'DoesNotExist']) }] },
  ])
  return {
    topologyKey,
    ...podsFor(random, labels),
    ...sometimes(random, 0.15, {
      namespaces: random.pick([['shop'], ['tools'], ['shop', 'tools']]),
    }),
    ...sometimes(random, 0.15, { namespaceSelector }),
  }
}

const LABEL_KEYS = [
  'app',
  'release',
  'controller-revision-hash',
  'pod-template-hash',
  'apps.kubernetes.io/pod-index',
  'job-name',
  'absent',
]

function podsFor(random: Random, labels: Choice): Omit<V1PodAffinityTerm, 'topologyKey'> {
  const labelSelector = selector(random, labels)
  if (labelSelector === undefined) return {}
  const { matchLabels = {}, matchExpressions = [] } = labelSelector
  const used = new Set([...Object.keys(matchLabels), ...matchExpressions.map(({ key }) => key)])
  const [match = '', mismatch = ''] = random.shuffle(LABEL_KEYS.filter((key) => !used.has(key)))
  return {
    labelSelector,
    ...sometimes(random, 0.2, { matchLabelKeys: [match] }),
    ...sometimes(random, 0.1, { mismatchLabelKeys: [mismatch] }),
  }
}

function selector(random: Random, { own, wanted }: Choice): V1LabelSelector | undefined {
  const app = own['app'] ?? ''
  const where = (key: string, operator: string, ...values: string[]): V1LabelSelector => ({
    matchExpressions: [{ key, operator, values }],
  })
  const usual = [
    { matchLabels: { app } },
    { matchLabels: wanted },
    { matchLabels: wanted },
    { matchLabels: { release: 'shop' } },
  ]
  return chance(random, 0.65)
    ? random.pick(usual)
    : random.pick([
        undefined,
        {},
        { matchLabels: {} },
        { matchExpressions: [] },
        { matchLabels: { app: random.pick(['web', 'db', 'nobody']) } },
        { matchLabels: { 'statefulset.kubernetes.io/pod-name': `${app}-0` } },
        where('app', 'In', app),
        where('app', 'In', 'db', 'db-garbd', 'more', 'db1', 'db2', 'db3'),
        where('app', 'NotIn', random.pick([app, 'web', 'set-up'])),
        where(random.pick(['app', ...LABEL_KEYS]), 'Exists'),
        where(random.pick(LABEL_KEYS), 'DoesNotExist'),
        { ...random.pick(usual), ...where('job-name', 'DoesNotExist') },
      ])
}

/**
 * The demands on nodes.
 *
 * @param index of a workload among several of one database. They often have a zone each
 */
function nodesFor(random: Random, index?: number): Placement {
  const key = zoneKey(random)
  const all = ZONE_LABELS[key] ?? []
  const [one = '', other = ''] = random.shuffle(all)
  const zones: V1NodeSelectorRequirement[][] = random.pick([
    [[{ key, operator: 'In', values: [one] }]],
    [[{ key, operator: 'In', values: [one, other] }]],
    [[{ key, operator: 'In', values: [...all] }]],
    [[{ key, operator: 'NotIn', values: [one] }]],
    [[{ key, operator: 'Exists' }]],
    all.map((value) => [{ key, operator: 'In', values: [value] }]),
    [[{ key: 'pool', operator: 'In', values: ['general', 'db'] }]],
    [[{ key: 'pool', operator: 'NotIn', values: ['db'] }]],
  ])
  const hasTerms = chance(random, 0.25)
  const nodeSelectorTerms = zones.map((matchExpressions) => ({ matchExpressions }))
  const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } }
  const pool = chance(random, 0.3) ? random.pick(['db', 'db', 'general']) : undefined
  const isPinned =
    !hasTerms && chance(random, index === undefined ? 0.03 : index === 0 ? 0.1 : 0.25)
  const excludesDb = hasTerms && zones[0]?.[0]?.operator === 'NotIn' && zones[0][0].key === 'pool'
  return {
    nodeSelector: {
      ...(pool !== undefined && !excludesDb && { pool }),
      ...(isPinned && { [key]: all[index ?? 0] ?? '' }),
    },
    tolerations: pool === 'db' || chance(random, 0.1) ? [DB_TAINT] : [],
    affinity: hasTerms ? { nodeAffinity } : {},
  }
}
