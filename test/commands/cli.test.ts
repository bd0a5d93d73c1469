import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { samplePassed } from '../../lib/report/testing/sample.ts'
import { writeReports } from '../../lib/report/write.ts'
import { labCommand } from '../../lib/cli/lab.ts'
import { runCommand } from '../benches/run-command.ts'

let out = ''
beforeAll(() => {
  out = mkdtempSync(join(tmpdir(), 'zonefall-cli-'))
})
afterAll(() => rmSync(out, { recursive: true }))

const zonefall = (...args: string[]) =>
  runCommand(args, { env: { KUBECONFIG: join(out, 'no-kubeconfig') } })

test.for(['run', 'list', 'plan', 'survey', 'doctor', 'init', 'cleanup', 'report'])(
  '%s --help has an example',
  async (command) => {
    const { code, stdout } = await zonefall(command, '--help')
    expect({ code, stdout }).toMatchObject({
      code: 0,
      stdout: expect.stringMatching(new RegExp(`Examples?:\\n.*npx zonefall ${command}`)),
    })
  },
)

test('--help names every command of the lab', () => {
  const bin = join(import.meta.dirname, '../../lib/cli/bin.js')
  const help = execFileSync(process.execPath, [bin, 'lab', '--help'], { encoding: 'utf8' })
  expect(help).toMatch(/Examples?:\n.*npx zonefall lab/)
  const [, commands = ''] = help.split(/Commands:|Examples:/)
  const names = [...commands.matchAll(/^ {2}([a-z]+)/gm)].map(([, name = '']) => name)
  expect(names).toContain('up')
  const told = labCommand().description().split(/\W+/)
  expect(names.filter((name) => name !== 'help' && !told.includes(name))).toEqual([])
})

test.for<[string[], RegExp]>([
  [['rum'], /unknown command 'rum'[^]*run/],
  [['run', '--tear', 'smoke'], /unknown option '--tear'[^]*--tier/],
  [['survey', './my-db'], /Name manifests with -f, as in -f \.\/my-db/],
  [['run', '--tier', 'smok'], /must be one of smoke, nightly, full\. Did you mean smoke\?/],
  [['run', '--target', 'eks'], /--context is required/],
  [['run', '--target', 'aks'], /must be one of lab, kubeconfig, eks\. Did you mean eks\?/],
  [['run', '--time-limit', '5'], /a time like 90s, 20m or 2h/],
  [['run', '--manifests', 'cassandra='], /must look like \.\/my-db or cassandra=/],
  [['run', '--manifests', 'x'], /there is no file or folder .*\/x\./],
  [['run', '--manifests', 'x', '--manifests', 'y'], /--manifests: x can't be read/],
  [['run', '--namespace', 'A b'], /lower-case letters/],
  [['plan', '--context', 'x'], /have no effect with --target lab/],
  [['doctor', '--context', 'x'], /have no effect with --target lab/],
  [['run', '--target', 'eks', '--context', 'x'], /no-kubeconfig can't be read/],
  [['plan', '--target', 'kubeconfig'], /--context is required/],
  [['survey'], /required option '--context <name>'/],
  [['survey', '--context', 'x'], /no-kubeconfig can't be read/],
  [['plan', '--target', 'kubeconfig', '--context', 'x'], /no-kubeconfig can't be read/],
  [
    ['list', 'no/such/scenario'],
    /No scenario matches no\/such\/scenario\.[^]*npx zonefall list shows/,
  ],
  [['list', '--context', 'x'], /Add --target kubeconfig/],
  [['plan', '--budget-usd', '1,5'], /a number like 2\.50/],
  [['list', 'cassandra/cordn'], /Did you mean cassandra\/cordon\?/],
  [['report', '29990101-000000-none'], /no run 29990101/],
  [['report', '--against', '29990101-000000-none'], /no run 29990101/],
  [['cleanup', '--discard-writes'], /--discard-writes needs a migration\.[^]*--migration/],
  [['cleanup', '--migration', 'a b'], /lower-case letters/],
])('%j is refused with exit code 3 and what to do', async ([args, message]) => {
  const options = args[0] === 'report' ? ['--out', out] : []
  const { code, stdout, stderr } = await zonefall(...args, ...options)
  expect({ code, stdout }).toEqual({ code: 3, stdout: '' })
  expect(stderr).toMatch(message)
  expect(stderr).not.toContain('    at ')
})

test('the newest run is not compared with itself', async () => {
  const reports = join(out, 'reports')
  await writeReports(join(reports, samplePassed.runId), samplePassed)
  expect(await zonefall('report', '--out', reports, '--against', 'latest')).toMatchObject({
    code: 3,
    stdout: '',
    stderr: expect.stringContaining("can't be compared with itself"),
  })
})

const TUTORIAL = join(import.meta.dirname, '../../manifests/cassandra')

/** `run` on a cluster that doesn't exist: if the options pass their check, this is the error. */
async function refusedRun(...args: string[]): Promise<string> {
  const { code, stderr } = await zonefall(
    'run',
    '--target',
    'kubeconfig',
    '--context',
    'x',
    ...args,
  )
  expect(code).toBe(3)
  return stderr
}

test.for<[string[], RegExp]>([
  [['--manifests', 'casandra=/'], /unknown name casandra\.[^]*Did you mean cassandra\?/],
  [['--manifests', 'cassandra=/no/such'], /there is no file or folder \/no\/such\./],
  [['--require', 'cordn'], /--require: unknown tag cordn\.[^]*Choose from: /],
])('run %j is refused before the target is asked', async ([args, message]) => {
  expect(await refusedRun(...args)).toMatch(message)
})

test('a planted defect is refused elsewhere than on the lab', async () => {
  vi.stubEnv('ZONEFALL_SABOTAGE', 'lost-row')
  try {
    expect(await refusedRun()).toContain('ZONEFALL_SABOTAGE=lost-row is refused on a target')
  } finally {
    vi.unstubAllEnvs()
  }
})

/** A StatefulSet for each zone. */
const RACKS = join(
  import.meta.dirname,
  '../../lib/databases/cassandra/testing/cassandra-racks.yaml',
)

test.for([`cassandra=${TUTORIAL}`, TUTORIAL, RACKS])(
  '%s passes the check of manifests',
  async (given) => {
    expect(await refusedRun('--manifests', given)).toContain("no-kubeconfig can't be read")
  },
)

test.for<[string, string, string, RegExp]>([
  ['don’t parse', '20-service.yaml', 'kind: [', /20-service\.yaml:\d+: /],
  ['lack the Service', '20-service.yaml', '', /No Service leads to port 9042/],
  [
    'lack replicas',
    '30-statefulset.yaml',
    'replicas: 3→replicas: 2',
    /has 2 replicas, but each row/,
  ],
])(
  'manifests that %s are refused before the target is asked',
  async ([, file, change, message]) => {
    const dir = mkdtempSync(join(out, 'manifests-'))
    for (const name of ['10-storageclass.yaml', '20-service.yaml', '30-statefulset.yaml']) {
      const text = readFileSync(join(TUTORIAL, name), 'utf8')
      const [from = '', to] = change.split('→')
      const changed = to === undefined ? change : text.replaceAll(from, to)
      writeFileSync(join(dir, name), name === file ? changed : text)
    }
    expect(await refusedRun('cassandra/cordon', '--manifests', `cassandra=${dir}`)).toMatch(message)
  },
)

test('clean-up with nothing to do says so; one of a run that is not there is refused', async () => {
  expect(await zonefall('cleanup', '--out', out)).toMatchObject({
    code: 0,
    stdout: 'There is nothing to undo.\n',
  })
  expect(await zonefall('cleanup', '--out', out, '--json')).toMatchObject({
    code: 0,
    stdout: '[]\n',
  })
  expect(await zonefall('cleanup', '--out', out, '--run', 'x')).toMatchObject({ code: 3 })
})

test('a command knows nothing of the commands that its process ran before', async () => {
  const cwd = mkdtempSync(join(out, 'project-'))
  const listWith = (name: string) => {
    const settings = { databases: { [name]: { manifests: TUTORIAL } } }
    writeFileSync(join(cwd, 'zonefall.config.ts'), `export default ${JSON.stringify(settings)}`)
    return runCommand(['list', 'orders'], { cwd, env: { ZONEFALL_TARGT: 'eks' } })
  }
  const first = await listWith('orders')
  expect(first).toEqual({
    code: 0,
    stdout: expect.stringContaining('orders/each-zone/outage-1'),
    stderr: expect.stringContaining('ZONEFALL_TARGT'),
  })
  expect(await listWith('payments')).toMatchObject({ code: 3 })
  expect(await listWith('orders')).toEqual(first)
})
