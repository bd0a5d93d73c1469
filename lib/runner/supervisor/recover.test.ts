import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { kubeconfigFor } from '../../cluster/kube/testing/api-server.ts'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { Journal } from '../run/journal.ts'
import { findInterruptedRuns, recoverRun } from './recover.ts'
import { readRunFile } from '../run/run.ts'
import { reservePort } from '../../base/std/testing/reserve-port.ts'

let out = ''
let server: Server
let port = 0
beforeEach(async () => {
  out = mkdtempSync(join(tmpdir(), 'zonefall-recover-'))
  port = await reservePort()
  // Accepts connections and never answers.
  server = createServer().listen(port, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
})
afterEach(() => {
  server.close()
  rmSync(out, { recursive: true })
})

/** The folder of a run whose supervisor died with a cordon in effect. */
async function deadRun(
  kind: 'lab' | 'kubeconfig' = 'lab',
): Promise<{ readonly kubeconfig: string; readonly journal: Journal }> {
  const runId = '20260101-000000-dead'
  const kubeconfig = join(out, 'kubeconfig')
  const { createRun } = await import('../run/run.ts')
  writeFileSync(kubeconfig, kubeconfigFor(`https://127.0.0.1:${port}`, 'lab'))
  const run = await createRun(join(out, runId), {
    format: 2,
    runId,
    startedAt: '2026-01-01T00:00:00.000Z',
    startedAtEpochMs: 0,
    seed: 's',
    target: {
      kind,
      kubeconfig,
      context: 'lab',
      namespace: 'default',
      zones: [],
      capabilities: [],
      images: [],
      differences: [],
      kubernetesVersion: 'v1',
    },
    options: { tier: 'full', keep: false, manifests: {}, require: [] },
    selected: [],
    supervisor: { pid: 1, startTicks: '0', bootId: 'of another boot' },
    clusterUid: 'u',
    lockKey: kind === 'lab' ? `lab test-${port}` : `cluster https://127.0.0.1:${port}`,
    before: {},
  })
  await run.journal.change(
    {
      scenario: 's',
      action: 'cordon',
      undo: { kind: 'set-unschedulable', node: 'a', value: false },
    },
    () => Promise.resolve(),
  )
  return { kubeconfig, journal: run.journal }
}

async function recover() {
  const [run] = await findInterruptedRuns(out)
  if (!run) throw new Error('the run was not found')
  return recoverRun(run)
}

test('a lab that takes connections but does not answer is there: nothing is struck off', async () => {
  const { journal } = await deadRun()
  const recovery = await recover()
  expect(recovery.outcome).toBe('unreachable')
  expect(recovery.text).toMatch(/left 1 changes on a cluster that can't be reached/)
  expect(journal.pending()).toHaveLength(1)
}, 20_000)

test.for(['nothing listens', 'its kubeconfig is gone'])('a lab is gone when %s', async (how) => {
  const { journal, kubeconfig } = await deadRun()
  if (how === 'nothing listens') await new Promise((resolve) => server.close(resolve))
  else rmSync(kubeconfig)
  expect(await recover()).toMatchObject({ outcome: 'gone' })
  expect(journal.pending()).toEqual([])
  expect(readFileSync(journal.path, 'utf8')).toContain('"undone"')
})

test("a bare cleanup undoes the folder's runs, also if the settings name a cluster", async () => {
  const { journal, kubeconfig } = await deadRun()
  rmSync(kubeconfig)
  writeFileSync(
    join(out, 'zonefall.config.ts'),
    "export default { target: 'eks', context: 'staging' }",
  )
  const command = [join(INSTALL_ROOT, 'lib/cli/bin.js'), 'cleanup', '--out', out]
  const cleanup = (...more: string[]) =>
    spawnSync(process.execPath, [...command, ...more], { cwd: out, encoding: 'utf8' })
  const refusal = { status: 3, stderr: expect.stringContaining('--context staging') }

  expect(cleanup('--target', 'eks')).toMatchObject(refusal)
  expect(cleanup()).toMatchObject({ status: 0 })
  expect(journal.pending()).toEqual([])
  // Runs from other machines may be left, so it can't say that there is nothing to undo.
  expect(cleanup()).toMatchObject(refusal)
}, 40_000)

test('a run of format 1, with a long id and a claim for a title, is read and undone', async () => {
  const { journal } = await deadRun()
  const dir = join(out, '20260101-000000-dead')
  const file = join(dir, 'run.json')
  const run = JSON.parse(readFileSync(file, 'utf8'))
  const old = {
    id: 'cassandra/cordon/a-pod-whose-zone-is-cordoned-waits-for-its-volume',
    file: 'scenarios/cassandra/cordon.scenario.ts',
    options: { tags: ['seed'] },
  }
  const selected = [{ ...old, claim: 'a pod whose zone is cordoned waits' }]
  writeFileSync(file, JSON.stringify({ ...run, format: 1, selected }))
  expect((await readRunFile(dir)).selected).toEqual([
    { ...old, title: 'a pod whose zone is cordoned waits' },
  ])
  await new Promise((resolve) => server.close(resolve))
  expect(await recover()).toMatchObject({ outcome: 'gone' })
  expect(journal.pending()).toEqual([])
})

test('the report of a dead run has the answer that its scenario gave', async () => {
  await deadRun()
  const dir = join(out, '20260101-000000-dead')
  const run = JSON.parse(readFileSync(join(dir, 'run.json'), 'utf8'))
  const info = { id: 'mysql/zone-outage/writes', file: 'f', title: 'writes go on' }
  const selected = [{ ...info, options: { tags: [] } }]
  const options = { ...run.options, asksZoneLoss: true }
  writeFileSync(join(dir, 'run.json'), JSON.stringify({ ...run, options, selected }))
  const failed = { outcome: 'fail', tags: [], evidence: [], startedAtMs: 0, durationMs: 1 }
  writeFileSync(join(dir, 'results.ndjson'), `${JSON.stringify({ ...info, ...failed })}\n`)
  await new Promise((resolve) => server.close(resolve))
  await recover()
  expect(JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8'))).toMatchObject({
    exitCode: 5,
    verdictText: expect.stringMatching(/^Your MySQL does not survive .* zonefall itself failed: /),
  })
})

/**
 * Makes Node report an older version, as a user's own Node may have. Another one then runs the
 * command.
 */
const OLD_NODE = `data:text/javascript,Object.defineProperty(process, 'versions', { value: { node: '20.0.0' } })`

test.for<[NodeJS.Signals, string, string[]]>([
  ['SIGHUP', 'this Node', []],
  ['SIGINT', 'an old Node', ['--import', OLD_NODE]],
])(
  '%s does not end a clean-up in the middle, with %s',
  { timeout: 40_000 },
  async ([signal, , options]) => {
    const { journal } = await deadRun()
    const connected = once(server, 'connection')
    const command = [...options, join(INSTALL_ROOT, 'lib/cli/bin.js'), 'cleanup', '--out', out]
    const child = spawn(process.execPath, command, { stdio: ['ignore', 'pipe', 'pipe'] })
    let said = ''
    child.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()))
    await connected
    // Nobody reads the output any more, as after a terminal is closed.
    child.stdout.destroy()
    child.kill(signal)
    const [code] = await once(child, 'close')
    expect({ code, said }).toEqual({ code: 4, said: expect.stringContaining(`${signal}: ending`) })
    expect(journal.pending()).toHaveLength(1)
  },
)

test('a run is refused while what another left on its cluster can’t be undone', async () => {
  const { journal, kubeconfig } = await deadRun('kubeconfig')
  await new Promise((resolve) => server.close(resolve))
  const target = ['--target', 'kubeconfig', '--context', 'lab', '--kubeconfig', kubeconfig]
  const { status, stderr } = spawnSync(
    process.execPath,
    [join(INSTALL_ROOT, 'lib/cli/main.ts'), 'run', ...target, '--out', out],
    { encoding: 'utf8' },
  )
  expect(stderr).toMatch(/left 1 changes on a cluster that can't be reached: .*can't be reached/)
  expect(stderr).toContain('npx zonefall cleanup --run 20260101-000000-dead')
  expect(status).toBe(3)
  expect(readdirSync(out).filter((name) => /^\d/.test(name))).toEqual(['20260101-000000-dead'])
  expect(journal.pending()).toHaveLength(1)
})
