/**
 * Which folder may import which (docs/architecture.md). dependency-cruiser reads TypeScript up to
 * version 6 and finds no module at all with 7, so the rules are ours.
 */

const LEAVES = ['model', 'std'] as const
const ACCESS = ['kube', 'aws', ...LEAVES] as const
const PARTS = [
  // Facts about databases that need no connection to one.
  'facts',
  'project',
  'targets',
  'faults',
  'probes',
  'drivers',
  'workloads',
  'checkers',
  'report',
  'agent',
  'cost',
  'migrate',
] as const

/** Folders of `lib/`, and the other folders of `lib/` that each may import. */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  model: [],
  std: [],
  kube: LEAVES,
  aws: LEAVES,
  checkers: LEAVES,
  workloads: LEAVES,
  facts: ['kube', ...LEAVES],
  config: ['facts', ...LEAVES],
  project: ['config', 'facts', 'kube', ...LEAVES],
  cost: LEAVES,
  targets: ACCESS,
  faults: ACCESS,
  probes: ACCESS,
  drivers: ['facts', ...ACCESS],
  report: ACCESS,
  migrate: ACCESS,
  // A process inside the cluster that runs a workload against a database, and the way to it.
  agent: ['facts', 'workloads', 'drivers', 'kube', ...LEAVES],
  engine: [...PARTS, ...ACCESS],
  // Tools of a running scenario for every database; then everything about each single database.
  scenario: ['engine', ...PARTS, ...ACCESS],
  databases: ['scenario', 'engine', ...PARTS, ...ACCESS],
  cli: ['engine', 'config', ...PARTS, ...ACCESS],
}

/** The parts of `lib/databases/` that know no scenario. The agents' bundle has the drivers. */
const FACTS = /^lib\/databases\/(\w+\/(facts|review)\.|definition\/|recognition\/)/
const DRIVERS = /^lib\/databases\/(\w+\/driver\/|login\/|sql\/)/

/** The only folders that may import a package, or a package whose name begins so. */
const PACKAGES_AT_HOME: readonly (readonly [RegExp, string])[] = [
  [/^(cassandra-driver|mysql2|pg|mongodb|@redis)(\/|$)/, 'lib/databases'],
]

/** An import, with paths from the project's root and `/` between their parts. */
export interface Import {
  readonly from: string
  readonly line: number
  /** A path of the project, or a package's specifier. */
  readonly to: string
  readonly kind: 'file' | 'package'
}

/** The error in an import, as the end of a sentence; undefined when there is none. */
export function importFault(one: Import): string | undefined {
  return one.kind === 'package' ? packageFault(one) : fileFault(one)
}

function packageFault({ from, to }: Import): string | undefined {
  const home = PACKAGES_AT_HOME.find(([name]) => name.test(to))?.[1]
  return home === undefined || from.startsWith(`${home}/`)
    ? undefined
    : `only ${home} may import this package`
}

// oxlint-disable-next-line typescript/consistent-return -- `undefined` is one of the answers
function fileFault({ from, to }: Import): string | undefined {
  const [fromTop = ''] = from.split('/')
  const [toTop = ''] = to.split('/')
  if (!to.includes('/')) return undefined // package.json and settings at the root
  if (!from.includes('/')) return undefined
  switch (fromTop) {
    case 'lab':
      return toTop === 'lab' ? undefined : 'lab imports nothing but itself'
    case 'scenarios':
      return toTop === 'fixtures' ? undefined : 'scenarios import only fixtures'
    case 'fixtures':
      return toTop === 'fixtures' || (toTop === 'lib' && layerOf(to) !== 'cli')
        ? undefined
        : 'fixtures import only the engine and what is below it'
    case 'bench':
      return toTop === 'bench' || toTop === 'lib' ? undefined : 'bench imports only lib'
    case 'lib':
      if (to === 'lib/driver/contract.ts' && from.endsWith('.test.ts')) return undefined
      return toTop === 'lib'
        ? layerFault(layerOf(from), layerOf(to))
        : toTop === 'lab'
          ? 'lib reaches the lab only by its command line'
          : `lib imports nothing of ${toTop}`
    default:
      return `${fromTop}/ is not on the map: give it a place in docs/architecture.md and here`
  }
}

function layerOf(path: string): string {
  if (FACTS.test(path)) return 'facts'
  if (path === 'lib/driver/contract.ts') return 'agent'
  if (path.startsWith('lib/driver/')) return 'drivers'
  return DRIVERS.test(path) ? 'drivers' : (path.split('/')[1] ?? '')
}

function layerFault(from: string, to: string): string | undefined {
  if (from === to) return undefined
  const allowed = MAY_IMPORT[from]
  if (allowed === undefined) {
    return `lib/${from} is not on the map: give it a place in docs/architecture.md and here`
  }
  if (allowed.includes(to)) return undefined
  return allowed.length === 0
    ? `${from} depends on nothing`
    : `${from} may import only ${allowed.join(', ')}`
}
