import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { shellWord } from '../../lib/base/std/shell-word.ts'
import { changeTaints } from '../../lib/cluster/kube/node-state.ts'
import {
  kubeconfigFor,
  RUNNER_TOKEN,
  startTestApiServer,
  type TestApiServer,
} from '../../lib/cluster/kube/testing/api-server.ts'
import {
  type BreakableProxy,
  startBreakableProxy,
} from '../../lib/cluster/kube/testing/breakable-proxy.ts'
import { startScheduler } from '../../lib/cluster/scheduling/testing/scheduler.ts'
import { CONSENT } from '../../lib/base/model/safety-rules.ts'

/** It holds a cordon until the file `heal` appears. */
const SCENARIO = `import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import { scenario } from 'zonefall'

scenario('cordon', { title: 'a zone is cordoned', faults: ['cordon-zone'] }, async ({ faults }) => {
  const fault = await faults.cordonZone('a')
  while (!existsSync('heal')) await setTimeout(100)
  assert.equal(fault.plan.subject, 'zone/a')
  await fault.heal()
})
`

/** A step of a CI job. */
export interface Step {
  readonly shell: ChildProcess
  readonly output: () => string
  /** Resolves when the command has ended too, with the shell's exit code. */
  readonly ended: Promise<number | null>
}

/** A shared cluster without machines, and a project whose user has only a run's roles. */
export interface BareCluster extends AsyncDisposable {
  readonly api: TestApiServer
  /** Between the user and the API server. */
  readonly proxy: BreakableProxy
  readonly project: string
  /** Creates or replaces the consent, which allows every node and these faults. */
  consent(faults: string): Promise<void>
  /** Runs a command of zonefall from a script, as GitHub's runner does. */
  step(...args: readonly string[]): Promise<Step>
  cordoned(): Promise<string[]>
}

/** @param roles as YAML, or the path of such a file */
export async function startBareCluster(roles: string): Promise<BareCluster> {
  await using stack = new AsyncDisposableStack()
  const api = stack.use(await startTestApiServer())
  const { core, objects, kubeconfig } = api.cluster
  stack.use(await startScheduler(api.kubeconfig))
  for (const zone of ['a', 'b', 'c']) await addReadyNode(api, zone)
  const yaml = roles.includes('\n') ? roles : await readFile(roles, 'utf8')
  for (const document of parseAllDocuments(yaml)) await objects.create(document.toJS())
  const { port } = new URL(kubeconfig.getCurrentCluster()?.server ?? '')
  const proxy = stack.use(await startBreakableProxy(Number(port)))
  const project = join(dirname(api.kubeconfig), 'project')
  await mkdir(join(project, 'scenarios/own'), { recursive: true })
  await writeFile(join(project, 'scenarios/own/hold.scenario.ts'), SCENARIO)
  const config = kubeconfigFor(`https://127.0.0.1:${proxy.port}`, 'runner', RUNNER_TOKEN)
  await writeFile(join(project, 'kubeconfig'), config)
  const clusterUid = (await core.readNamespace({ name: 'kube-system' })).metadata?.uid ?? ''
  const steps: Step[] = []
  stack.defer(() => steps.forEach(endGroup))
  const held = stack.move()
  let hasConsent = false
  return {
    api,
    proxy,
    project,
    consent: async (faults) => {
      const body = { metadata: CONSENT, data: { clusterUid, nodeGroups: '*', faults } }
      if (hasConsent) await core.replaceNamespacedConfigMap({ ...CONSENT, body })
      else await core.createNamespacedConfigMap({ ...CONSENT, body })
      hasConsent = true
    },
    step: async (...args) => {
      const step = await startStep(project, args)
      steps.push(step)
      return step
    },
    cordoned: async () =>
      (await core.listNode()).items.flatMap(({ metadata, spec }) =>
        spec?.unschedulable ? (metadata?.name ?? []) : [],
      ),
    [Symbol.asyncDispose]: () => held.disposeAsync(),
  }
}

async function addReadyNode({ cluster }: TestApiServer, zone: string): Promise<void> {
  const name = `node-${zone}`
  const room = { cpu: '4', memory: '16Gi', pods: '20' }
  const labels = {
    'topology.kubernetes.io/zone': zone,
    'kubernetes.io/hostname': name,
    'kubernetes.io/os': 'linux',
  }
  const conditions = [{ type: 'Ready', status: 'True' }]
  await cluster.core.createNode({
    body: { metadata: { name, labels }, status: { capacity: room, allocatable: room, conditions } },
  })
  await changeTaints(cluster, name, () => [])
}

async function startStep(cwd: string, args: readonly string[]): Promise<Step> {
  const target = ['--target', 'kubeconfig', '--kubeconfig', 'kubeconfig', '--context', 'runner']
  const words = [process.execPath, join(INSTALL_ROOT, 'lib/cli/main.ts'), ...args, ...target]
  const script = `${args[0]}.sh`
  await writeFile(join(cwd, script), `${words.map(shellWord).join(' ')}\n`)
  const env = { ...process.env, CI: 'true', NO_COLOR: '1' }
  const shell = spawn('bash', ['-e', script], { cwd, env, detached: true })
  let text = ''
  for (const stream of [shell.stdout, shell.stderr]) stream.on('data', (part) => (text += part))
  return { shell, output: () => text, ended: once(shell, 'close').then(() => shell.exitCode) }
}

/** Ends what a failed test has left of a step. */
function endGroup({ shell }: Step): void {
  if (shell.pid !== undefined && shell.stdout?.closed === false) process.kill(-shell.pid, 'SIGKILL')
}
