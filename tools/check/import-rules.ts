import { readdirSync } from 'node:fs'
import { join } from 'node:path'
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
  ['base/wording'],
  ['base/model', 'base/std'],
]

type Ban = ({ readonly regex: string } | { readonly group: string[] }) & {
  readonly message: string
}

/** The only files of `lib/` that the lab may import. */
const SHARED =
  'lib/base/{std/image-name,model/architectures,model/kubernetes-version,model/lab-folder,model/lab-shape}.ts'

const NOT_SHIPPED = outside(['test', 'tools'], 'Shipped code imports no test and no tool.')
const TEST_HELPERS: Ban = { regex: '/testing/', message: 'Only tests import their helpers.' }
const LAB = outside(['lab'], 'The lab is reached only by its command line.')
const FIXTURES = outside(['fixtures', 'scenarios'], 'lib imports no fixture and no scenario.')
const CLIENT_LIBRARIES: Ban = {
  regex: '^(cassandra-driver|mysql2|pg|mongodb|@redis|@platformatic)(/|$)',
  message: "Only lib/databases imports a database's client library.",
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
  const shipped = [NOT_SHIPPED, TEST_HELPERS, LAB]
  const layered = LAYERS.flatMap((layer, index) =>
    layer.map((folder) => {
      const [top = ''] = folder.split('/')
      // Within a top folder, an import's path doesn't name that folder.
      const finer = LAYERS.slice(0, index + 1)
        .flat()
        .filter((other) => other !== folder)
        .map((other) => other.replace(`${top}/`, ''))
      const above = [...FOLDERS.slice(0, FOLDERS.indexOf(top)), ...finer]
      return ban(`lib/${folder}/**`, [
        ...(above.length === 0 ? [] : [outside(above, `${folder} imports only lower layers.`)]),
        ...(top === 'verdict' ? IMPURE : top === 'databases' ? [] : [CLIENT_LIBRARIES]),
        ...shipped,
        FIXTURES,
      ])
    }),
  )
  return [
    ...layered,
    ban('fixtures/**', [outside(['lib/cli'], 'Fixtures import no command.'), ...shipped]),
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

function outside(folders: readonly string[], message: string): Ban {
  return { regex: String.raw`^(\.\./)+(${folders.join('|')})/`, message }
}

function ban(files: string, patterns: readonly Ban[]): OxlintOverride {
  return {
    files: [files],
    rules: { 'no-restricted-imports': ['error', { patterns: [...patterns] }] },
  }
}
