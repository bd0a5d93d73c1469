import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { $, type ProcessOutput } from 'zx/core'
import { plainShape } from '../../lib/base/model/lab-shape.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { needsTool } from '../../lib/base/std/testing/needs-tool.ts'
import { ENFORCE_LABEL } from '../../lib/cli/init/rbac.ts'
import { NODE_IMAGE } from '../../lib/cluster/manifests/root-pod.ts'
import { zonesOf } from '../../lib/cluster/targets/describe.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { type NewEksCluster, startNewEksCluster } from '../benches/new-eks-cluster.ts'
import { enforceRules, MIRROR, prepareNode, SPILO } from '../benches/ordinary-cluster.ts'

/**
 * A cluster that was not made for zonefall. It has two nodes in each zone, closed ports, admission
 * rules and a neighbour's application. One node is Karpenter's. Another is a different team's, so
 * its subnet has a foreign interface.
 */
let lab: NewEksCluster
let foreign: string

const ON = '--target eks --context zonefall'
const INIT = 'init --context zonefall --admin-context zonefall-admin --node-groups team=db'
const LONG = { timeout: 20 * 60_000 }

function call(...words: readonly string[]): Promise<ProcessOutput> {
  return $({
    cwd: lab.dir,
    env: { ...process.env, ...lab.env },
    quiet: true,
    nothrow: true,
  })`${words}`
}

async function zonefall(
  line: string,
  expectedCode = 0,
  ...more: readonly string[]
): Promise<string> {
  const main = join(INSTALL_ROOT, 'lib/cli/main.ts')
  const { exitCode, stdall } = await call(process.execPath, main, ...line.split(' '), ...more)
  console.log(stdall)
  expect(exitCode).toBe(expectedCode)
  return stdall
}

async function kubectl(line: string): Promise<string> {
  const done = await call(await labKubectl(), '--context=zonefall-admin', ...line.split(' '))
  if (done.exitCode !== 0) throw new Error(done.stdall)
  return done.stdout
}

beforeAll(async () => {
  lab = await startNewEksCluster({ name: 'ordinary', images: [SPILO], shape: plainShape(3, 2) })
  const { items } = await lab.admin.core.listNode()
  const [first = '', ...ours] = zonesOf(items).flatMap(({ nodes }) => nodes.map(({ name }) => name))
  foreign = first
  await Promise.all(ours.map((node) => prepareNode(lab.admin, node)))
  await kubectl(`label node ${ours.join(' ')} team=db`)
  await kubectl(`label node ${ours.at(-1)} karpenter.sh/nodepool=db`)
  await kubectl('create namespace shop')
  await kubectl(`cordon ${foreign}`)
  await kubectl(
    `-n shop create deployment web --replicas=3 --image=${NODE_IMAGE} -- sleep infinity`,
  )
  await kubectl('-n shop rollout status deployment web')
  await kubectl(`uncordon ${foreign}`)
  await kubectl(`label namespace default ${ENFORCE_LABEL}=restricted`)
  await enforceRules(lab.admin)
})
afterAll(() => lab[Symbol.asyncDispose]())

test('init explains what the trials need, and allows no neighbour unasked', async () => {
  const said = await zonefall(INIT)
  expect(said).toMatch(
    /freeze the nodes, because Karpenter[^]*--neighbours: shop\n.*exempts the namespace zonefall-runs/,
  )
  await kubectl('apply -f zonefall-rbac.yaml -f zonefall-consent.yaml')
  await lab.grantAccess()
  const found = await zonefall(`doctor ${ON}`, 3)
  expect(found).toMatch(/problem +admission: .* canary pod: .*images must come from the mirror/)
  expect(await kubectl('-n zonefall get configmap consent -o jsonpath={.data.namespaces}')).toBe(
    '# shop\n',
  )
})

test('with the neighbour and the settings, the plan has both fallbacks', async () => {
  await zonefall(`${INIT} --force --neighbours shop`)
  await kubectl('apply -f zonefall-consent.yaml')
  const config = join(lab.dir, 'zonefall.config.ts')
  const settings = `pods: { labels: { app: 'zonefall' } }, images: { mirror: '${MIRROR}' }, databases: {`
  await writeFile(config, (await readFile(config, 'utf8')).replace('databases: {', settings))
  const plan = await zonefall(`plan ${ON} -f`, 0, join(INSTALL_ROOT, 'manifests/etcd'))
  expect(plan).toContain('Fault zone-outage: freezes')
  expect(plan).toContain('Fault zone-partition: cuts all nodes')
  expect(plan).not.toMatch(/StopInstances|NetworkAcl/)
})

test.runIf(needsTool('helm'))('the getting-started chart loses writes', LONG, async () => {
  const neighbours = '-n shop get pods -o jsonpath={..uid}{..restartCount}'
  const before = await kubectl(neighbours)
  await zonefall(`run ${ON} --out chart -f`, 1, join(INSTALL_ROOT, 'examples/charts/payments'))
  const report: unknown = JSON.parse(
    await readFile(join(lab.dir, 'chart/latest/report.json'), 'utf8'),
  )
  expect(report).toMatchObject({ zoneLoss: [{ survives: false }], leaks: [] })
  expect(JSON.stringify(report)).toMatch(/"lost":[1-9]/)
  const journal = await readFile(join(lab.dir, 'chart/latest/journal.ndjson'), 'utf8')
  expect(journal).toContain('zonefall-isolate-')
  expect(journal).not.toContain(foreign)
  expect(await kubectl(neighbours)).toBe(before)
})

test('the smoke tier passes, even without the exemption from Pod Security', LONG, async () => {
  const label = `label --overwrite namespace zonefall-runs ${ENFORCE_LABEL}`
  await kubectl(`${label}=restricted`)
  onTestFinished(async () => void (await kubectl(`${label}=privileged`)))
  expect(await zonefall(`run ${ON} --out smoke`)).toMatch(/[1-9]\d* passed, 0 failed, 0 unknown/)
})
