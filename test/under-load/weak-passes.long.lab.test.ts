import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { parseDocument } from 'yaml'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { runProject } from './run-project.ts'

const LIMIT = { timeout: 20 * 60_000 }

/** The arguments for a sample whose server has this probe. */
async function withProbe(setup: string, kind: string, probe: object): Promise<string[]> {
  const dir = await mkdtemp(join(tmpdir(), 'zonefall-probe-'))
  onTestFinished(() => rm(dir, { recursive: true }))
  await cp(join(INSTALL_ROOT, 'manifests', setup), dir, { recursive: true })
  const file = join(dir, '50-statefulset.yaml')
  const set = parseDocument(await readFile(file, 'utf8'))
  set.setIn(['spec', 'template', 'spec', 'containers', 0, kind], probe)
  await writeFile(file, String(set))
  return ['-f', `${setup}=${dir}`]
}

test(
  'a probe that acts late fails a held cordon, and a short one names the risk',
  LIMIT,
  async () => {
    const probe = {
      exec: { command: ['etcdctl', 'endpoint', 'health', '--cluster'] },
      timeoutSeconds: 8,
    }
    expect(
      await runProject(['etcd/late-probe', ...(await withProbe('etcd', 'readinessProbe', probe))]),
    ).toMatchObject({
      'own-heal': { outcome: 'pass', untestedRisks: [{ id: 'probe-needs-others' }] },
      held: { outcome: 'fail', reason: expect.stringContaining('when the hold ended') },
    })
  },
)

test('a custom fault that a probe ends has lasted', LIMIT, async () => {
  const probe = { exec: { command: ['test', '!', '-e', '/tmp/sick'] }, periodSeconds: 3 }
  const { restarted } = await runProject([
    'valkey/own-probe',
    ...(await withProbe('valkey', 'livenessProbe', probe)),
  ])
  expect(restarted?.outcome).toBe('pass')
  expect(restarted?.numbers?.[0]?.phases.map(({ phase }) => phase)).toContain('container-ended')
})

test('a loss fails without a matcher', LIMIT, async () => {
  expect(await runProject(['patroni-sync/unasked-loss', '--hold=5s'])).toMatchObject({
    carts: { outcome: 'fail', errorClass: 'DataLossError', reason: expect.stringContaining('rpo') },
  })
})

test("a load fails that loses an earlier load's insert and transfer", LIMIT, async () => {
  const { forgotten } = await runProject(['mysql/earlier-loads'])
  expect(forgotten?.reason).toMatch(/^2 of [\d,]+ acknowledged writes of earlier loads were lost/)
  const checks = forgotten?.evidence.filter(({ check }) =>
    /lose nothing|keep their money/.test(check),
  )
  expect(checks?.map(({ verdict }) => verdict)).toEqual(['true', 'true', 'false'])
  expect(checks?.[1]?.summary).toContain('writes of earlier loads are still there')
})

test('a replica that stands still fails, and an expected outage meets rto', LIMIT, async () => {
  expect(await runProject(['mysql/held'], { RTO: '60s' })).toMatchObject({
    stale: { outcome: 'fail', errorClass: 'AvailabilityError' },
    expected: { outcome: 'pass' },
  })
})
