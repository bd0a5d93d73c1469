import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { $, type ProcessOutput } from 'zx/core'
import { rbacFor } from '../../lib/cli/init/rbac.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { commandsOfPage } from '../benches/eks-page.ts'
import { type NewEksCluster, startNewEksCluster } from '../benches/new-eks-cluster.ts'

/** Follows docs/start/eks.md. Each command names its context, and so its user. */
let lab: NewEksCluster

const ADMIN = 'kubectl --context zonefall-admin'

beforeAll(async () => {
  lab = await startNewEksCluster({ name: 'eks-page', images: ['mysql', 'cassandra-5.0'] })
})
afterAll(() => lab[Symbol.asyncDispose]())

/** Runs a command line of kubectl or zonefall. */
async function type(line: string): Promise<ProcessOutput> {
  const [program, ...args] = line
    .replace(/^npm test --/, 'zonefall run')
    .replace(/^npx /, '')
    .split(/ +/)
  const kubectl = await labKubectl()
  const start =
    program === 'kubectl'
      ? [kubectl]
      : [process.execPath, join(import.meta.dirname, '../../lib/cli/main.ts')]
  const out = ['run', 'cleanup'].includes(args[0] ?? '') ? ['--out', 'reports'] : []
  const env = { ...process.env, ...lab.env }
  return $({ cwd: lab.dir, env, quiet: true, nothrow: true })`${start} ${args} ${out}`
}

/** Returns the output of commands that all must succeed. */
async function succeed(...lines: readonly string[]): Promise<string> {
  let output = ''
  for (const line of lines) {
    const { exitCode, stdall } = await type(line)
    if (exitCode !== 0) throw new Error(`${line} ended with ${exitCode}:\n${stdall}`)
    output += stdall
  }
  return output
}

const follow = (heading: string, programs: RegExp = /^(kubectl|npx) /): Promise<string> =>
  succeed(...commandsOfPage(heading).filter((line) => programs.test(line)))

test('the administrator spreads DNS, which began in one zone', async () => {
  const others = '-l topology.kubernetes.io/zone!=us-east-1a'
  await succeed(
    `${ADMIN} cordon ${others}`,
    `${ADMIN} -n kube-system rollout restart deployment coredns`,
    `${ADMIN} -n kube-system rollout status deployment coredns`,
    `${ADMIN} uncordon ${others}`,
  )
  const doctor = 'npx zonefall doctor --target eks --context zonefall-admin'
  expect((await type(doctor)).stdout).toMatch(/^problem +DNS: CoreDNS runs only in us-east-1a/m)
  await follow('The cluster')
  expect((await type(doctor)).stdout).not.toContain('runs only in')
})

test('the administrator grants access, and only the administrator can consent', async () => {
  expect(await follow('Access')).toContain(`${ADMIN} apply -f zonefall-consent.yaml`)
  await lab.grantAccess()
  const own = await type('kubectl --context zonefall apply -f zonefall-consent.yaml')
  expect(own.stderr).toContain('configmaps is forbidden')
  expect(await follow('Consent')).toContain('configmap/consent created')
})

test('the user of runs checks the cluster, and plans runs', async () => {
  expect(await follow('The first run')).toContain('namespace zonefall-runs')
  expect(await follow('What it costs')).toMatch(/Cost: about \d/)
})

test('the smoke tier passes', { timeout: 30 * 60_000 }, async () => {
  expect(await follow('The first run', /^npm /)).toMatch(/[1-9]\d* passed, 0 failed, 0 unknown/)
})

test('the audit finds leftovers in the namespace of the runs', async () => {
  const there = `${ADMIN} -n zonefall-runs`
  await succeed(
    `${there} create secret generic left`,
    `${there} create service clusterip left --tcp=80`,
    `${there} label secret/left service/left zonefall.io/run=r-1`,
  )
  const { exitCode, stdout } = await type('npx zonefall cleanup --audit --context zonefall')
  await succeed(`${there} delete secret/left service/left`)
  expect([exitCode, stdout.match(/\w+(?= zonefall-runs\/left)/g)]).toEqual([
    4,
    ['Service', 'Secret'],
  ])
})

test('the role that only reads may list StatefulSets', async () => {
  await succeed(...commandsOfPage('A role that only reads', 'docs/guides/survey.md'))
  expect(
    await succeed(`${ADMIN} auth can-i list statefulsets -A --as a --as-group zonefall-survey`),
  ).toContain('yes')
})

test('in the end, nothing is left', async () => {
  expect(await follow('Back to nothing')).toContain('No run has left anything behind.')
})

test('only before Kubernetes 1.35, the pods of a run may read nodes', async () => {
  const ask = `${ADMIN} auth can-i get nodes --as system:serviceaccount:zonefall-runs:default`
  expect((await type(ask)).stdout).toBe('no\n')
  await writeFile(join(lab.dir, 'old.yaml'), rbacFor('zonefall-runs', 'v1.34.1-eks-1a2b3c4'))
  await succeed(`${ADMIN} apply -f old.yaml`)
  // That has replaced the subjects of the bindings.
  await lab.grantAccess()
  expect((await type(ask)).stdout).toBe('yes\n')
})

test('init limits its files to node groups, which must exist', async () => {
  const init = 'npx zonefall init --context zonefall --force --node-groups'
  expect(await type(`${init} web`)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('no node in a group "web"'),
  })
  // This user may not apply them.
  expect(await succeed(`${init} zonefall`)).toContain('kubectl --context ADMIN_CONTEXT apply')
})
