import { spawnSync, type SpawnSyncReturns } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { loadManifests } from '../../lib/cluster/manifests/manifests.ts'
import { guessFilter } from '../../lib/runner/project/guess-filter.ts'
import { samplePassed } from '../../lib/report/testing/sample.ts'
import { writeReports } from '../../lib/report/write.ts'
import { completionScript } from '../../lib/cli/completion.ts'
import { gatherManifests, refusePathFilters } from '../../lib/cli/gather-manifests.ts'
import { readHabits } from '../../lib/cli/habits.ts'
import { makeProgram } from '../../lib/cli/program.ts'
import { needsTool } from '../../lib/base/std/testing/needs-tool.ts'
import { runCommand } from '../benches/run-command.ts'

const DB = join(import.meta.dirname, '../../manifests/cassandra')
const dir = mkdtempSync(join(tmpdir(), 'zonefall-habits-'))
afterAll(() => rmSync(dir, { recursive: true }))

function bash(script: string): SpawnSyncReturns<string> {
  const paths = {
    NODE: process.execPath,
    MAIN: join(import.meta.dirname, '../../lib/cli/main.ts'),
    DB,
  }
  return spawnSync('bash', ['-c', `zonefall() { "$NODE" "$MAIN" "$@"; }\n${script}`], {
    encoding: 'utf8',
    cwd: dir,
    env: { ...process.env, ...paths, TMPDIR: dir, ZONEFALL_LAB: 'never-up' },
  })
}

test('manifests come from a file, a pipe and <(…) at once, and no copy stays', () => {
  const { stdout } = bash(
    'cat "$DB"/30* | zonefall plan -f "$DB"/10* -f <(cat "$DB"/20*) -f - -n mine -o json',
  )
  const creates = ['StorageClass', 'Service', 'StatefulSet'].map((kind) =>
    expect.objectContaining({ kind }),
  )
  expect(JSON.parse(stdout)).toMatchObject({
    namespace: 'mine',
    creates: expect.arrayContaining(creates),
  })
  expect(readdirSync(dir).filter((name) => name.startsWith('zonefall-manifests'))).toEqual([])
}, 180_000)

test.runIf(needsTool('helm'))('helm renders a chart with --values', async () => {
  const chart = join(dir, 'chart')
  mkdirSync(join(chart, 'templates'), { recursive: true })
  writeFileSync(join(chart, 'Chart.yaml'), '{ apiVersion: v2, name: db, version: 1.0.0 }')
  writeFileSync(
    join(chart, 'templates/a.yaml'),
    'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: {{ .Release.Name }}-{{ .Values.is }}',
  )
  writeFileSync(join(dir, 'prod.yaml'), 'is: prod')
  const { db = '' } = await gatherManifests({ db: chart }, { values: [join(dir, 'prod.yaml')] })
  expect(await loadManifests(db)).toMatchObject([{ object: { metadata: { name: 'chart-prod' } } }])
  rmSync(db, { recursive: true })
})

test.runIf(needsTool('helm'))(
  'list and plan accept a setup of the config file whose manifests are a chart',
  () => {
    const { stdout, stderr, status } = bash(`set -e
      mkdir -p shop/chart/templates shop/scenarios/orders && cd shop && echo {} > package.json
      echo '{ apiVersion: v2, name: db, version: 1.0.0 }' > chart/Chart.yaml
      cp "$DB"/*.yaml chart/templates
      echo "import { eachZone } from 'zonefall'; eachZone()" > scenarios/orders/each-zone.scenario.ts
      echo "export default { databases: { orders: { manifests: './chart' } } }" > zonefall.config.ts
      zonefall list orders
      zonefall plan -f "$DB"/../valkey each-zone/partition`)
    expect({ status, stderr }).toMatchObject({ status: 0 })
    expect(stdout).toContain('orders/each-zone/outage-1')
    expect([...new Set(stdout.match(/[\w-]+(?=\/each-zone\/partition)/g))]).toEqual([
      'orders',
      'valkey',
    ])
  },
  180_000,
)

test.runIf(needsTool('helm'))(
  'the command of a suite renders its chart with the setting values, and then with --values',
  () => {
    const { stdout, stderr, status } = bash(`set -e
      mkdir -p valued/chart/templates valued/scenarios/orders && cd valued && echo {} > package.json
      echo '{ apiVersion: v2, name: db, version: 1.0.0 }' > chart/Chart.yaml
      cp "$DB"/*.yaml chart/templates
      echo '{ apiVersion: v1, kind: ConfigMap, metadata: { name: {{ required "a" .Values.a }}-{{ .Values.b }} } }' > chart/templates/map.yaml
      echo '{ a: setting, b: setting }' > prod.yaml
      echo '{ b: flag }' > more.yaml
      echo "import { eachZone } from 'zonefall'; eachZone()" > scenarios/orders/each-zone.scenario.ts
      echo "export default { databases: { orders: { manifests: './chart', values: ['prod.yaml'] } } }" > zonefall.config.ts
      zonefall plan $(zonefall list --suites | sed -n 's/^npx zonefall run //p') --values more.yaml
      zonefall plan -f ./chart`)
    expect({ status, stderr }).toMatchObject({ status: 0 })
    expect(stdout).toContain('setting-flag')
    expect(stdout).toContain('setting-setting')
    expect(stdout).toContain('This run has the manifests of your database orders')
    expect(stdout).toContain('survey -f chart --values prod.yaml --values more.yaml')
  },
  180_000,
)

test('the setting values is refused for manifests that are no chart', async () => {
  const databases = { db: { manifests: DB, values: ['prod.yaml'] } }
  await expect(gatherManifests({ db: DB }, {}, databases)).rejects.toThrow(
    'databases.db.values needs a Helm chart',
  )
})

test('survey takes the long flag of run for its files', async () => {
  expect((await runCommand(['survey', '--manifests', DB], { cwd: dir })).stdout).toContain(
    'Cassandra',
  )
}, 60_000)

test.for([
  ['export default { a: 1,, }', "config.ts:3 can't"],
  ['export default { a: process.env.NONE.trim() }', "config.ts:3 can't"],
  ['export default defineConfig({})', "config.ts can't be loaded. (defineConfig is not defined)"],
])('an error in the config file is located: %s', { timeout: 60_000 }, async ([text, expected]) => {
  writeFileSync(join(dir, 'broken config.ts'), `\n\n${text}`)
  const { stderr } = await runCommand(['list', '--config', 'broken config.ts'], { cwd: dir })
  expect(stderr).toContain(expected)
})

test('input that would be ignored is refused', async () => {
  await expect(gatherManifests({ db: DB }, { values: ['x'] })).rejects.toThrow('needs a Helm chart')
  await expect(gatherManifests({ db: ['-', '-'] }, {})).rejects.toThrow('only once')
  expect(() => refusePathFilters([DB], false)).toThrow('is a path to manifests')
  expect(() => refusePathFilters(['b.yaml'], true)).toThrow('is a path to manifests')
  expect(() => refusePathFilters(['scenarios/mysql', 'cordon'], false)).not.toThrow()
})

test.for([
  ['--context staging survey', 'npx zonefall survey --context …'],
  ['-A survey', 'npx zonefall survey -A …'],
  ['--namespace=shop', 'npx zonefall COMMAND --namespace …'],
  ['test', 'Did you mean run?'],
  ['survey -f chart --set a=1', 'Put the values into a file, and use --values FILE.'],
  ['plan -f chart --set-string=a=1', 'Put the values into a file, and use --values FILE.'],
])('"%s" gets the hint "%s"', ([typed = '', hint]) => {
  expect(() => readHabits(makeProgram(), typed.split(' '))).toThrow(
    expect.objectContaining({ hint }),
  )
})

test("help lab is the lab's own help", () => {
  expect(readHabits(makeProgram(), ['help', 'lab', 'up'])).toEqual(['lab', 'up', '--help'])
})

test.for([
  ['MySQL', 'mysql'],
  ['postgress', 'postgresql'],
  ['postgresq/drain', 'postgresql/drain'],
])('the filter %s is taken for %s', ([typed = '', meant]) => {
  const all = ['mysql/clients/load', 'postgresql/drain/primary'].map((id) => ({ id, file: '' }))
  expect(guessFilter(typed, all)).toContain(`Did you mean ${meant}?`)
})

test('JSON reaches a slow reader whole', async () => {
  const verdictText = 'long '.repeat(60_000)
  await writeReports(join(dir, 'long/run'), { ...samplePassed, verdictText })
  const { stdout } = bash(
    'zonefall report --out long --json | { read -r first; sleep 0.3; echo "$first"; cat; }',
  )
  expect(JSON.parse(stdout)).toMatchObject({ verdictText })
}, 180_000)

test("cleanup names the runs with changes that it can't read", () => {
  const released = join(import.meta.dirname, '../releases/released/b90ea6f')
  cpSync(released, join(dir, 'runs'), { recursive: true })
  const { status, stdout } = bash(`cp -r runs/killed runs/kind
    sed -i.old 's/"format": 2/"format": 99/' runs/{killed,finished}/run.json
    sed -i.old 's/"undo":{"kind":"/&new-/' runs/kind/journal.ndjson
    zonefall cleanup --out runs --json`)
  expect([status, JSON.parse(stdout)]).toMatchObject([
    4,
    ['killed', 'kind'].map((run) => ({ run, outcome: 'failed' })),
  ])
}, 180_000)

test.for([
  ['cl', 'cleanup'],
  ['run x --keep-', '--keep-going'],
  ['plan --target k', 'kubeconfig'],
  ['migrate r', 'run'],
  ['run -f c', ''],
  ['lab kube', 'kubeconfig'],
  ['lab cache ex', 'export'],
  ['lab up --zones 2 --tim', '--timers'],
])('bash completes "%s" to "%s"', ([typed, offered]) => {
  const { stdout } = bash(`${completionScript(makeProgram())}
    COMP_WORDS=(zonefall ${typed}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)); _zonefall; echo "\${COMPREPLY[*]}"`)
  expect(stdout).toBe(`${offered}\n`)
})

test('an error in one of several files names that file, not its temporary copy', async () => {
  const broken = join(dir, 'broken.yaml')
  writeFileSync(broken, 'apiVersion: v1\nkind: Service\n')
  const { db = '' } = await gatherManifests({ db: [DB, broken] }, {})
  await expect(loadManifests(db)).rejects.toThrow(new RegExp(`^${RegExp.escape(broken)}:1`))
  rmSync(db, { recursive: true })
})
