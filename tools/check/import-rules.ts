import { readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import type { OxlintOverride } from 'oxlint'

/** The folders of `lib/`. Each imports only those after it. */
const FOLDERS: readonly string[] = [
  'cli',
  'databases',
  'runner',
  'report',
  'verdict',
  'discovery',
  'migrate',
  'faults',
  'traffic',
  'cluster',
  'base',
]

/** The finer layers. Each imports only those of the lines below its own. */
export const LAYERS: readonly (readonly string[])[] = [
  ['cli'],
  ['runner/supervisor', 'databases'],
  ['runner/plan', 'runner/scenario'],
  ['runner/worker'],
  ['runner/preflight', 'runner/results'],
  ['runner/undo'],
  ['runner/run'],
  ['runner/project', 'discovery/copy'],
  ['discovery/existing', 'discovery/lab-shape', 'traffic/driver-test'],
  [
    'runner/config',
    'cluster/targets',
    'faults',
    'cluster/probes',
    'report',
    'migrate',
    'traffic/agent',
  ],
  ['verdict', 'discovery/recognition', 'discovery/survey'],
  ['discovery/rules'],
  ['discovery/topology'],
  ['cluster/scheduling', 'traffic/driver'],
  ['cluster/manifests'],
  [
    'cluster/kube',
    'cluster/aws',
    'verdict/checkers',
    'traffic/workloads',
    'discovery/server-config',
  ],
  ['verdict/judge'],
  ['base/wording'],
  ['base/model', 'base/std'],
]

const SCENARIO = 'lib/runner/scenario'

/**
 * The folders and files of `lib/runner/scenario/`. Each imports only those of the lines below its own.
 * So the parts below `context.ts` never get the whole `ScenarioContext`.
 */
const SCENARIO_PARTS: readonly (readonly string[])[] = [
  ['database-fixtures'],
  ['zone-test'],
  ['application', 'fill'],
  ['clients'],
  ['context.ts'],
  ['file-state.ts', 'faults-fixture', 'queries', 'volumes', 'test-data', 'copy'],
  ['pods'],
  ['faults'],
  ['seams.ts'],
  ['deployment'],
  ['checks.ts', 'zones.ts', 'headroom'],
]

/** Files that belong further down, each with the parts that may import it from below. Add none. */
const MISPLACED: Readonly<Record<string, readonly string[]>> = {
  'clients/earlier-writes.ts': ['context.ts', 'deployment'],
  'clients/phases.ts': ['queries', 'faults'],
  'zone-test/moved-pods.ts': ['deployment'],
  'zone-test/restarts.ts': ['faults-fixture', 'faults'],
  'zone-test/tested-database.ts': ['clients'],
}

type Ban = ({ readonly regex: string } | { readonly group: string[] }) & {
  readonly message: string
}

/** The only files of `lib/` that the lab may import. */
const SHARED =
  'lib/base/{std/image-name,model/architectures,model/kubernetes-version,model/lab-folder,model/lab-shape}.ts'

const NOT_SHIPPED = outside(['test', 'tools'], 'Shipped code imports no test and no tool.')
const TEST_HELPERS: Ban = { regex: '/testing/', message: 'Only tests import their helpers.' }
const LAB = outside(['lab'], 'The lab is reached only by its command line.')
const SHIPPED = [NOT_SHIPPED, TEST_HELPERS, LAB]
const FIXTURES = outside(['fixtures', 'scenarios'], 'lib imports no fixture and no scenario.')
const CLIENT_LIBRARIES: Ban = {
  regex: '^(cassandra-driver|mysql2|pg|mongodb|@redis|@platformatic)(/|$)',
  message: "Only lib/databases imports a database's client library.",
}

const WHOLE_CONTEXT: Ban = {
  regex: String.raw`/runner/scenario/context\.ts$`,
  message: 'A database takes only a part of the context, such as DeploymentContext.',
}

const IMPURE: readonly Ban[] = [
  {
    regex: '^[^.]',
    message: 'The verdict is pure, so it imports no package and no module of Node.',
  },
  {
    group: [
      '../**/{cluster,faults,migrate,discovery,traffic}/**',
      '!../**/discovery/rules/{findings,*-rules}.ts',
      '!../**/traffic/workloads/*.ts',
    ],
    message: 'The verdict decides on plain data, and never reaches the cluster.',
  },
]

/** The linter's settings that make imports run one way. Tests may import any part of `lib/`. */
export function importRules(root: string): OxlintOverride[] {
  const folders = readdirSync(join(root, 'lib')).flatMap((folder) =>
    FOLDERS.includes(folder) && !LAYERS.flat().includes(folder)
      ? readdirSync(join(root, 'lib', folder))
          .filter((inner) => inner !== 'README.md')
          .map((inner) => `${folder}/${inner}`)
      : folder,
  )
  const unplaced = folders.find((folder) => !LAYERS.flat().includes(folder))
  if (unplaced !== undefined) {
    throw new Error(`lib/${unplaced} has no layer. Give it one in tools/check/import-rules.ts.`)
  }
  requireScenarioPlaces(root)
  return [
    ...LAYERS.flat().map((folder) => ban(`lib/${folder}/**`, bansOfLayer(folder))),
    // The last setting that matches a file replaces the earlier ones.
    ...SCENARIO_PARTS.flat().map((part) =>
      ban(`${SCENARIO}/${patternOf(part)}`, [...bansOfLayer('runner/scenario'), partsAbove(part)]),
    ),
    ban('fixtures/**', [outside(['lib/cli'], 'Fixtures import no command.'), ...SHIPPED]),
    ban('{lib,fixtures}/**/{*.test.ts,testing/**}', [LAB]),
    ban('{test,tools/bench}/**', [LAB]),
    ban('lab/**', [
      outside(['fixtures', 'test'], 'The lab imports no fixture and no test.'),
      {
        group: ['../**/lib/**', `!../**/${SHARED}`],
        message: `The lab imports only ${SHARED} from lib.`,
      },
    ]),
    ban(SHARED, [{ regex: '.', message: 'The lab imports this file, so it imports nothing.' }]),
    {
      files: ['scenarios/**'],
      rules: {
        'no-restricted-imports': [
          'error',
          {
            patterns: [
              {
                group: ['./**', '../**', '!../../fixtures/**'],
                message: 'Scenarios import only fixtures.',
              },
            ],
          },
        ],
      },
    },
  ]
}

function bansOfLayer(folder: string): Ban[] {
  const [top = ''] = folder.split('/')
  // Within a top folder, an import's path doesn't name that folder.
  const finer = notBelow(LAYERS, folder).map((other) => other.replace(`${top}/`, ''))
  const above = [...FOLDERS.slice(0, FOLDERS.indexOf(top)), ...finer]
  return [
    ...(above.length === 0 ? [] : [outside(above, `${folder} imports only lower layers.`)]),
    ...(top === 'verdict' ? IMPURE : top === 'databases' ? [WHOLE_CONTEXT] : [CLIENT_LIBRARIES]),
    ...SHIPPED,
    FIXTURES,
  ]
}

/** The others on the line of this name, and those above it. */
function notBelow(order: readonly (readonly string[])[], name: string): string[] {
  const lines = order.slice(0, order.findIndex((line) => line.includes(name)) + 1)
  return lines.flat().filter((other) => other !== name)
}

/** A nested folder is refused too, because `partsAbove` knows only the paths between siblings. */
function requireScenarioPlaces(root: string): void {
  const folder = join(root, SCENARIO)
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    const path = relative(folder, join(entry.parentPath, entry.name))
    const isPart = entry.isDirectory() || entry.parentPath === folder
    const isForTests = path.endsWith('.test.ts') || path.split('/').includes('testing')
    if (isPart && !isForTests && !SCENARIO_PARTS.flat().includes(path)) {
      throw new Error(
        `${SCENARIO}/${path} has no layer. Give it one in tools/check/import-rules.ts.`,
      )
    }
  }
}

function partsAbove(part: string): Ban {
  // The paths are exact, because `lib/` has a folder `faults/` too.
  const toSibling = part.endsWith('.ts') ? './' : '../'
  const above = notBelow(SCENARIO_PARTS, part).map(patternOf)
  const allowed = Object.keys(MISPLACED).filter((file) => MISPLACED[file]?.includes(part))
  return {
    group: [
      ...above.flatMap((other) => [`${toSibling}${other}`, `../**/scenario/${other}`]),
      ...allowed.map((file) => `!${toSibling}${file}`),
    ],
    message: `${part} imports only the lower parts of ${SCENARIO}. lib/runner/README.md has their order.`,
  }
}

function patternOf(part: string): string {
  return part.endsWith('.ts') ? part : `${part}/**`
}

function outside(folders: readonly string[], message: string): Ban {
  return { regex: String.raw`^(\.\./)+(${folders.join('|')})/`, message }
}

function ban(files: string, patterns: readonly Ban[]): OxlintOverride {
  return {
    files: [files],
    rules: { 'no-restricted-imports': ['error', { patterns: [...patterns] }] },
  }
}
