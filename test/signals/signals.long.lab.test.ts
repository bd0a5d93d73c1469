import { readdirSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { V1Container, V1PodSpec } from '@kubernetes/client-node'
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { $ } from 'zx'
import { ownModule } from '../../lib/base/std/installation.ts'
import { execInPod } from '../../lib/cluster/kube/streams/exec.ts'
import { NODE_IMAGE } from '../../lib/cluster/manifests/root-pod.ts'
import { cause } from '../../lib/faults/active-fault.ts'
import { sameContainer } from '../../lib/faults/container-process.ts'
import { keptPodsBack } from '../../lib/faults/kept-pods.ts'
import { killProcess } from '../../lib/faults/kill-process.ts'
import { pauseProcess } from '../../lib/faults/pause-process.ts'
import { readRun } from '../../lib/report/read-run.ts'
import { FaultBench } from '../benches/fault-bench.ts'

/** Pauses and kills on one lab: first of unusual containers, and then in the images of the databases. `cassandra/process` covers Cassandra. */
const NAME = 'signals'
const namespace = 'default'
let bench: FaultBench

beforeAll(async () => {
  bench = await FaultBench.start(NAME)
})
afterAll(() => bench[Symbol.asyncDispose]())

/** Under this supervisor, a daemon and a child fork all the time. Their children do the work. */
const FORKING = `work() { while :; do (sleep 0.05; echo >> /work/done) & sleep 0.05; done; }
trap 'sleep 3; exit' TERM; export -f work; setsid -f bash -c work; work & wait`

/** Starts a pod whose container `server` has a neighbour. */
async function startPod(
  name: string,
  spec: Partial<V1PodSpec> = {},
  server: Partial<V1Container> = {},
): Promise<{ pod: string }> {
  const { cluster } = bench
  const common = { image: NODE_IMAGE, volumeMounts: [{ name: 'work', mountPath: '/work' }] }
  const containers = [
    { ...common, name: 'server', command: ['bash', '-c', FORKING], ...server },
    { ...common, name: 'neighbour', command: ['sleep', 'infinity'] },
  ]
  const volumes = [{ name: 'work', emptyDir: {} }]
  await cluster.core.createNamespacedPod({
    namespace,
    body: { metadata: { name }, spec: { containers, volumes, ...spec } },
  })
  await keptPodsBack({ cluster, namespace }, [{ name, containerIds: [] }])
  return { pod: name }
}

async function shell({ pod }: { pod: string }, container: string, script: string): Promise<string> {
  const command = ['bash', '-c', script]
  return (await execInPod(bench.cluster, { namespace, pod, container, command })).stdout.trim()
}

async function isWorking(target: { pod: string }): Promise<boolean> {
  return (await shell(target, 'neighbour', 'rm -f /work/done; sleep 1; ls /work')) === 'done'
}

async function enforce(level: string): Promise<void> {
  const { core } = bench.cluster
  const body = await core.readNamespace({ name: namespace })
  body.metadata!.labels!['pod-security.kubernetes.io/enforce'] = level
  await core.replaceNamespace({ name: namespace, body })
}

describe('containers', () => {
  afterEach(async () => {
    await bench.heal()
    await bench.cluster.core.deleteCollectionNamespacedPod({ namespace, gracePeriodSeconds: 0 })
  })

  test.for<[string, Partial<V1PodSpec>, Partial<V1Container>]>([
    ['shared-pids', { shareProcessNamespace: true }, {}],
    ['host-pids', { hostPID: true }, {}],
    ['no-shell', {}, { command: ['bash', '-c', `rm /bin/sh; ${FORKING}`] }],
  ])(
    '%s: only the container is hit, and a clean-up ends the pause',
    async ([name, spec, server]) => {
      const target = await startPod(name, spec, server)
      const run = await bench.run()
      const { plan, effect } = await cause(pauseProcess, run.context, target)
      expect(await isWorking(target)).toBe(false)
      const ended = async (): Promise<string | undefined> =>
        (await pauseProcess.endedEarly(run.context, plan, effect)) ??
        pauseProcess.proveAgain?.(run.context, plan, effect)
      expect(await ended()).toBeUndefined()
      expect(await run.replayTwice()).toEqual([])
      expect(await isWorking(target)).toBe(true)
      expect(await ended()).toContain('was continued')

      await (await cause(killProcess, run.context, target)).heal()
      const { status } = await bench.cluster.core.readNamespacedPod({ namespace, name })
      expect(status?.containerStatuses).toMatchObject([
        { name: 'neighbour', restartCount: 0 },
        { name: 'server', restartCount: 1 },
      ])
    },
  )

  // It runs nearly all the time, so the pause meets it.
  const livenessProbe = {
    exec: { command: ['sh', '-c', 'rm -f /work/done; sleep 2; test -e /work/done'] },
    periodSeconds: 1,
    timeoutSeconds: 5,
    failureThreshold: 2,
  }

  test('a restart by the liveness probe is no early end, but a deletion is', async () => {
    const target = await startPod('probed', { terminationGracePeriodSeconds: 2 }, { livenessProbe })
    const { context } = await bench.run()
    const pause = await cause(pauseProcess, context, target)
    const ended = (): Promise<string | undefined> =>
      pauseProcess.endedEarly(context, pause.plan, pause.effect)
    while (await sameContainer(bench.cluster, pause.plan)) expect(await ended()).toBeUndefined()
    await pause.heal()
    expect(await ended()).toBeUndefined()
    await bench.cluster.core.deleteNamespacedPod({ namespace, name: target.pod })
    expect(await ended()).toBe('Pod probed was deleted.')
  })

  test('a heal waits for a restart that the probe has begun', async () => {
    const target = await startPod('graceful', {}, { livenessProbe })
    const pause = await cause(pauseProcess, (await bench.run()).context, target)
    const signals = (): Promise<string> => shell(target, 'server', 'grep ShdPnd /proc/1/status')
    await expect.poll(signals, { timeout: 60_000, interval: 1000 }).toMatch(/4000$/)
    await pause.heal()
    expect(await sameContainer(bench.cluster, pause.plan)).toBeUndefined()
  })

  test('where hostPID is forbidden, a server is hit unless it may be PID 1', async () => {
    const listen = `child_process.spawn('sleep', ['999'], { stdio: 'ignore' }); net.createServer().listen(80)`
    const [supervised, first] = await Promise.all([
      startPod('supervised'),
      startPod('first', {}, { command: ['node', '-e', listen] }),
    ])
    await enforce('baseline')
    onTestFinished(() => enforce('privileged'))
    const { context } = await bench.run()
    const pause = await cause(pauseProcess, context, supervised)
    expect(pause.effect.isFromInside).toBe(true)
    expect(await isWorking(supervised)).toBe(false)
    await pause.heal()
    expect(await isWorking(supervised)).toBe(true)
    await (await cause(killProcess, context, supervised)).heal()
    expect(await sameContainer(bench.cluster, pause.plan)).toBeUndefined()
    await expect(cause(pauseProcess, context, first)).rejects.toThrow(
      /PID 1 may be the server.*PodSecurity/,
    )
  })

  test('the undo of an earlier release continues its one process', async () => {
    const target = await startPod('earlier')
    const { context } = await bench.run()
    const { pod, uid, container, containerId } = (await cause(pauseProcess, context, target)).plan
    const undo = {
      kind: 'continue-process',
      namespace,
      pod,
      uid,
      container,
      containerId,
      pid: 1,
    } as const
    const { id } = await context.log.change({ action: 'pause', undo }, () => Promise.resolve())
    await context.takeBack([id])
    expect(await shell(target, 'server', 'grep State /proc/1/status')).toContain('sleeping')
  })
})

test.for(readdirSync(join(import.meta.dirname, 'scenarios')))(
  'sample %s',
  { timeout: 20 * 60_000 },
  async (setup) => {
    await using out = await mkdtempDisposable(join(tmpdir(), 'zonefall-signals-'))
    const env = { ...process.env, ZONEFALL_LAB: NAME }
    const run = $({ cwd: import.meta.dirname, env, verbose: true, nothrow: true })
    await run`${process.execPath} ${ownModule('lib/cli/main.ts')} run scenarios/${setup}/ --out ${out.path}`
    const { results, undoErrors, leaks } = (await readRun(join(out.path, 'latest'))).summary
    // Strictly synchronous commits need a standby.
    const blocked = { 'patroni-sync/standbys/standbys': expect.stringMatching(/^fail .*writes/i) }
    expect(
      Object.fromEntries(results.map(({ id, outcome, reason }) => [id, `${outcome} ${reason}`])),
    ).toEqual({
      [`${setup}/signals/both`]: expect.stringMatching(/^pass/),
      ...(setup === 'patroni-sync' && blocked),
    })
    expect([...undoErrors, ...leaks]).toEqual([])
  },
)
