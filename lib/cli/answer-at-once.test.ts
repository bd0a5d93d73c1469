import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { servers } from '../discovery/recognition/testing/objects.ts'
import { readRun } from '../report/read-run.ts'
import { evidentAnswers } from './answer-at-once.ts'

const out = mkdtempSync(join(tmpdir(), 'zonefall-at-once-'))
afterAll(() => rmSync(out, { recursive: true }))
const path = join(out, 'db.json')
const items = servers('mariadb:11', 3306, { kind: 'Deployment', replicas: 1 }).map(
  ({ object }) => object,
)
writeFileSync(path, JSON.stringify({ kind: 'List', items }))

const ANSWER =
  /Your MariaDB does not survive the loss of a zone.*db has one server.*Set up replication/s

function zonefall(args: string[], file = path): { status: number | null; stdout: string } {
  const target = ['--target=kubeconfig', '--context=none', `--kubeconfig=${join(out, 'none')}`]
  const program = join(import.meta.dirname, 'bin.js')
  const env = { ...process.env, GITHUB_STEP_SUMMARY: '' }
  return spawnSync(process.execPath, [program, ...args, '-f', file, ...target], {
    encoding: 'utf8',
    env,
  })
}

test(
  'a run answers for one server without a cluster, also in its reports',
  { timeout: 60_000 },
  async () => {
    expect(zonefall(['run', '--out', out])).toMatchObject({
      status: 1,
      stdout: expect.stringMatching(ANSWER),
    })
    for (const file of ['summary.md', 'report.html', 'junit.xml']) {
      expect(readFileSync(join(out, 'latest', file), 'utf8')).toMatch(ANSWER)
    }
    const { summary } = await readRun(join(out, 'latest'))
    expect(summary.zoneLoss).toMatchObject([{ survives: false, causes: [{ id: 'single-pod' }] }])
  },
)

test('so does a plan', { timeout: 60_000 }, () => {
  expect(zonefall(['plan'])).toMatchObject({ status: 1, stdout: expect.stringMatching(ANSWER) })
})

test('replication that is started by hand is unknown, not a failure', { timeout: 60_000 }, () => {
  const file = join(out, 'by-hand.json')
  const set = servers('mongo:8', 27_017, { container: 'args: [--replSet, rs0]' })
  writeFileSync(file, JSON.stringify({ kind: 'List', items: set.map(({ object }) => object) }))
  const unknown = { status: 2, stdout: expect.stringMatching(/could not find out.*--existing/s) }
  expect(zonefall(['plan'], file)).toMatchObject(unknown)
  expect(zonefall(['run', '--out', out], file)).toMatchObject(unknown)
})

test('a misspelt field is named, and not taken for one server', { timeout: 60_000 }, () => {
  const file = join(out, 'misspelt.json')
  const list = JSON.stringify({ kind: 'List', items })
  writeFileSync(file, list.replace('"replicas":1', '"replica":3'))
  const refused = { status: 3, stderr: expect.stringContaining('Did you mean replicas?') }
  expect(zonefall(['plan'], file)).toMatchObject(refused)
  expect(zonefall(['run', '--out', out], file)).toMatchObject(refused)
})

test.for([
  ['mysql/each-zone', 1],
  ['mysql/drain', 0],
  ['cassandra/each-zone', 0],
] as const)('the filter %s gets %i such answers', async ([filter, count]) => {
  expect(await evidentAnswers({ mysql: path }, [filter], {})).toHaveLength(count)
})
