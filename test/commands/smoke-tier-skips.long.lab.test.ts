import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { $ } from 'zx/core'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { NODE_IMAGE } from '../../lib/cluster/manifests/root-pod.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { type NewEksCluster, startNewEksCluster } from '../benches/new-eks-cluster.ts'

/** The smoke tier passes on a cluster that rules out one of its faults. */
let lab: NewEksCluster

const ON = '--target eks --context zonefall'
const LONG = { timeout: 15 * 60_000 }

async function call(...words: readonly string[]): Promise<string> {
  const env = { ...process.env, ...lab.env }
  const done = await $({ cwd: lab.dir, env, quiet: true, nothrow: true })`${words}`
  if (done.exitCode !== 0) throw new Error(`Exit code ${done.exitCode}:\n${done.stdall}`)
  return done.stdout
}

async function zonefall(line: string): Promise<string> {
  const said = await call(
    process.execPath,
    join(INSTALL_ROOT, 'lib/cli/main.ts'),
    ...line.split(' '),
  )
  console.log(said)
  return said
}

const kubectl = async (line: string, ...more: readonly string[]): Promise<string> =>
  call(await labKubectl(), '--context=zonefall-admin', ...line.split(' '), ...more)

const setConsent = (data: Record<string, string>): Promise<string> =>
  kubectl('-n zonefall patch configmap consent -p', JSON.stringify({ data }))

/** Runs the smoke tier, checks that the nodes are the same afterwards, and returns the report. */
async function runSmokeTier(out: string): Promise<unknown> {
  const nodes = 'get nodes -o jsonpath={..providerID}{..taints}'
  const before = await kubectl(nodes)
  const said = await zonefall(`run ${ON} --out ${out}`)
  expect(said.split('\n')[0]).toContain('will terminate a node of your cluster, if')
  expect(said).toMatch(/- terminate-instance +skipped/)
  expect(await kubectl(nodes)).toBe(before)
  return JSON.parse(await readFile(join(lab.dir, out, 'latest/report.json'), 'utf8'))
}

const skipped = (fault: string, why: RegExp) => ({
  faults: [fault],
  outcome: 'skipped',
  skippedBecause: expect.stringMatching(why),
})

beforeAll(async () => {
  lab = await startNewEksCluster({ name: 'smoke-skips' })
  await zonefall('init --context zonefall --admin-context zonefall-admin')
  await kubectl('apply -f zonefall-rbac.yaml -f zonefall-consent.yaml')
  await lab.grantAccess()
})
afterAll(() => lab[Symbol.asyncDispose]())

test("beside a neighbour who hasn't consented", LONG, async () => {
  await setConsent({ faults: '*' })
  await kubectl('create namespace shop')
  await kubectl(
    `-n shop create deployment web --replicas=3 --image=${NODE_IMAGE} -- sleep infinity`,
  )
  await kubectl('-n shop rollout status deployment web')
  const neighbours = '-n shop get pods -o jsonpath={..uid}{..restartCount}'
  const before = await kubectl(neighbours)
  expect(await runSmokeTier('beside')).toMatchObject({
    counts: { pass: 5, fail: 0, unknown: 0, skipped: 1 },
    faultSummary: [
      { outcome: 'pass' },
      skipped('terminate-instance', /pods of shop would be evicted/),
      { faults: ['detach-volume'], outcome: 'pass', writes: { lost: 0 } },
    ],
  })
  expect(await kubectl(neighbours)).toBe(before)
})

test('a neighbour must also be named under "namespaces"', async () => {
  await setConsent({ evictions: 'shop' })
  expect(await zonefall(`plan ${ON}`)).toMatch(/terminate-instance are skipped: .*namespace shop/)
  await setConsent({ namespaces: 'shop' })
  expect(await zonefall(`plan ${ON}`)).toContain('TerminateInstances')
})
