import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { OxlintOverride } from 'oxlint'

/** The folders of `lib/`. Each imports only those of the lines below its own. */
export const LAYERS: readonly (readonly string[])[] = [
  ['cli'],
  ['supervisor', 'databases'],
  ['plan', 'scenario'],
  ['worker'],
  ['preflight', 'results'],
  ['undo'],
  ['run'],
  ['project'],
  ['existing', 'driver-test'],
  ['config', 'targets', 'faults', 'probes', 'report', 'migrate', 'agent'],
  ['verdict', 'recognition', 'survey'],
  ['rules'],
  ['topology'],
  ['scheduling', 'driver'],
  ['manifests'],
  ['kube', 'aws', 'checkers', 'workloads', 'server-config'],
  ['model', 'std'],
]

type Ban = ({ readonly regex: string } | { readonly group: string[] }) & {
  readonly message: string
}

/** The only file of `lib/` that the lab may import. */
const SHARED = 'lib/std/image-name.ts'

const NOT_SHIPPED = outside(['test', 'tools', 'bench'], 'Shipped code imports no test and no tool.')
const TEST_HELPERS: Ban = { regex: '/testing/', message: 'Only tests import their helpers.' }
const LAB = outside(['lab'], 'The lab is reached only by its command line.')
const FIXTURES = outside(['fixtures', 'scenarios'], 'lib imports no fixture and no scenario.')
const CLIENT_LIBRARIES: Ban = {
  regex: '^(cassandra-driver|mysql2|pg|mongodb|@redis|@platformatic)(/|$)',
  message: "Only lib/databases imports a database's client library.",
}

/** The linter's settings that make imports run one way. Tests may import any part of `lib/`. */
export function importRules(root: string): OxlintOverride[] {
  const folders = readdirSync(join(root, 'lib'))
  const unplaced = folders.find((folder) => !LAYERS.flat().includes(folder))
  if (unplaced !== undefined) {
    throw new Error(`lib/${unplaced} has no layer. Give it one in tools/check/import-rules.ts.`)
  }
  const shipped = [NOT_SHIPPED, TEST_HELPERS, LAB]
  const layered = LAYERS.flatMap((layer, index) =>
    layer.map((folder) => {
      const above = LAYERS.slice(0, index + 1)
        .flat()
        .filter((other) => other !== folder)
      return ban(`lib/${folder}/**`, [
        ...(above.length === 0 ? [] : [outside(above, `${folder} imports only lower layers.`)]),
        ...(folder === 'databases' ? [] : [CLIENT_LIBRARIES]),
        ...shipped,
        FIXTURES,
      ])
    }),
  )
  return [
    ...layered,
    ban('fixtures/**', [outside(['lib/cli'], 'Fixtures import no command.'), ...shipped]),
    ban('{lib,fixtures}/**/{*.test.ts,testing/**}', [LAB]),
    ban('{test,bench}/**', [LAB]),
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
