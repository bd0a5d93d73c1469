/**
 * What `survey`, `plan` and a run with one outage cost on large clusters:
 * `node tools/bench/large-cluster.ts [NODES…]`. It needs the lab's API server, but no lab.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, readFileSync } from 'node:fs'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { parseArgs } from 'node:util'
import { CONSENT } from '../../lib/base/model/safety-rules.ts'
import {
  type LargeCluster,
  startLargeCluster,
} from '../../test/benches/large-cluster/large-cluster.ts'

const ROOT = join(import.meta.dirname, '../..')
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { checkout: { type: 'string', default: ROOT }, requests: { type: 'boolean' } },
})
const checkout = resolve(values.checkout)
const NAMESPACE = 'zonefall-runs'
const ROLES = join(ROOT, 'manifests/access/rbac-one-namespace.yaml')
const RELEASED_ROLES = join(ROOT, 'test/releases/released/b451acae/eks/zonefall-rbac.yaml')
/** Kubernetes' default. */
const NOTICE_MS = 50_000
const SCENARIO = `import { scenario } from 'zonefall'

scenario('outage', { title: 'a zone goes and returns', faults: ['zone-outage'] }, async ({ faults, expect }) => {
  const outage = await faults.zoneOutage('zone-a')
  expect(outage.expectedReasons.closedNodes).toHaveLength(10)
  await outage.heal()
})
`

/** The fields of `/proc/PID/stat` from the third on; none if the process has ended. */
function statOf(path: string): number[] {
  try {
    return readFileSync(path, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
      .map(Number)
  } catch {
    return []
  }
}

/** A process's share of the resident memory, in which a page of several processes counts once. */
function proportionalBytes(pid: number): number {
  try {
    const rollup = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8')
    return Number(/^Pss: +(\d+)/m.exec(rollup)?.[1] ?? 0) * 1024
  } catch {
    return 0
  }
}

/** A process and each of its descendants, with their resident memory. */
function familyOf(root: number): { pid: number; bytes: number }[] {
  const all = globSync('/proc/[0-9]*/stat').map((path) => {
    const stat = statOf(path)
    return { pid: Number(path.split('/')[2]), parent: stat[1], bytes: (stat[21] ?? 0) * 4096 }
  })
  const family = all.filter(({ pid }) => pid === root)
  for (const { pid } of family) family.push(...all.filter(({ parent }) => parent === pid))
  return family
}

function childrenCpuSeconds(): number {
  const [user = 0, system = 0] = statOf('/proc/self/stat').slice(13)
  return (user + system) / 100
}

const megabytes = (bytes: number): string => `${Math.round(bytes / 1e6)} MB`
const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0)

async function measure(
  cluster: LargeCluster,
  cwd: string,
  title: string,
  args: readonly string[],
): Promise<void> {
  const { requests, runner } = cluster
  requests.length = 0
  const cpuBefore = childrenCpuSeconds()
  const way = ['--kubeconfig', runner.kubeconfig, '--context', runner.context]
  const child = spawn(process.execPath, [join(checkout, 'lib/cli/main.ts'), ...args, ...way], {
    cwd,
  })
  let [together, largest, proportional] = [0, 0, 0]
  const sampler = setInterval(() => {
    const family = familyOf(child.pid ?? -1)
    const each = family.map(({ bytes }) => bytes)
    proportional = Math.max(proportional, sum(family.map(({ pid }) => proportionalBytes(pid))))
    together = Math.max(together, sum(each))
    largest = Math.max(largest, ...each)
  }, 500)
  const [stdout, stderr] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'exit'),
  ])
  clearInterval(sampler)
  if (child.exitCode !== 0) {
    console.log(`  ${title} failed:\n${stdout}${stderr}`)
    process.exitCode = 1
    return
  }
  const figures = [
    `${requests.length} requests`,
    `${requests.filter(({ url }) => url.searchParams.get('command') === 'df').length} of them df`,
    `${megabytes(sum(requests.map(({ bytes }) => bytes)))} of JSON`,
    `${(childrenCpuSeconds() - cpuBefore).toFixed(1)} s of CPU`,
    `${megabytes(together)} in all processes (PSS ${megabytes(proportional)})`,
    `${megabytes(largest)} in the largest`,
  ]
  console.log(`  ${title}: ${figures.join(', ')}`)
  if (!values.requests) return
  const byKind = Map.groupBy(requests, ({ method, url }) => {
    const path = url.pathname.replace(/(namespaces|pods|nodes)\/[^/]+/g, '$1/*')
    return `${method} ${path} ${[...new Set(url.searchParams.keys())].join(',')}`
  })
  for (const [kind, some] of byKind)
    console.log(`    ${some.length} × ${kind}: ${megabytes(sum(some.map(({ bytes }) => bytes)))}`)
}

async function consent({ api: { cluster } }: LargeCluster): Promise<void> {
  const { metadata } = await cluster.core.readNamespace({ name: 'kube-system' })
  const data = {
    clusterUid: metadata?.uid ?? '',
    nodeGroups: 'pool=test',
    faults: 'zone-outage',
    namespaces: '*',
    evictions: '*',
  }
  await cluster.core.createNamespacedConfigMap({ ...CONSENT, body: { metadata: CONSENT, data } })
}

const project = await mkdtemp(join(tmpdir(), 'zonefall-bench-'))
try {
  await mkdir(join(project, 'scenarios/bench'), { recursive: true })
  await writeFile(join(project, 'package.json'), '{ "type": "module" }')
  await writeFile(join(project, 'scenarios/bench/zone.scenario.ts'), SCENARIO)
  const run = [
    'bench/zone',
    '--target',
    'kubeconfig',
    '--namespace',
    NAMESPACE,
    '--max-blast-radius',
    '10',
  ]
  const sizes = positionals.length > 0 ? positionals.map(Number) : [30, 300]
  for (const nodes of sizes.toSorted((a, b) => b - a)) {
    console.log(`${nodes} nodes, ${(nodes / 3) * 100} pods`)
    await using cluster = await startLargeCluster({ nodes, nodesInScope: 30 }, NOTICE_MS)
    await cluster.grant(readFileSync(ROLES, 'utf8'))
    await consent(cluster)
    await measure({ ...cluster, runner: cluster.admin }, project, 'survey', ['survey'])
    await measure(cluster, project, 'plan', ['plan', ...run])
    await measure(cluster, project, 'run', ['run', ...run])
    await cluster.grant(readFileSync(RELEASED_ROLES, 'utf8'))
    await measure(cluster, project, 'run with the roles of 0.4.0', ['run', ...run])
  }
} finally {
  await rm(project, { recursive: true })
}
