import { execFile } from 'node:child_process'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { DEFAULT_RULES } from '../../base/model/safety-rules.ts'
import type { FaultName } from '../../base/model/scenario.ts'
import { eksTarget } from '../../cluster/targets/eks.ts'
import type { Inspection } from './inspection/options.ts'
import { inspectTarget } from './preflight.ts'
import { CONDITIONS, TOLERATED } from './testing/conditions.ts'
import {
  ACCOUNT,
  ALL,
  attempt,
  awsSaying,
  cluster,
  consent,
  dir,
  instanceId,
  kubeconfigFor,
  node,
  proxies,
  setUp,
  targetFor,
  tearDown,
} from './testing/preflight-bench.ts'

/**
 * Tests every condition under which a cluster must not be touched. The lab plays EKS, with proxies
 * in front of both its APIs. The run must be refused, name the remedy and change nothing.
 */
beforeAll(setUp)
afterAll(tearDown)
beforeEach(() => proxies.restart(awsSaying()))

async function inspect(optional: readonly FaultName[] = [], before = {}): Promise<Inspection> {
  const started = await (
    await targetFor({})
  ).start({
    onStep: () => undefined,
    signal: new AbortController().signal,
  })
  return inspectTarget(
    { ...started, description: { ...started.description, ...before } },
    {
      rules: DEFAULT_RULES,
      faults: ALL,
      optional,
      plannedMs: 60_000,
      manifests: () => Promise.resolve([]),
    },
  )
}

test('a cluster that consents, with nothing in the way, may be touched', async () => {
  const { refusals, description, notes } = await inspect()
  expect(refusals).toEqual([])
  expect(description.zones).toEqual([{ name: 'us-east-1a', nodes: [{ name: node, instanceId }] }])
  // The only account in which the run's changes can be undone.
  expect(description.aws?.account).toBe(ACCOUNT)
  expect(notes.join('\n')).toMatch(/act as arn:aws:iam::000000000000:user[^]*CoreDNS runs on/)
  expect(proxies.calls.filter(({ isMutating }) => isMutating)).toEqual([])
  // The calls were tried as dry runs.
  expect(proxies.calls.map(({ what }) => what)).toContain('aws:StopInstances')
})

test('nodes that came or went since the first contact are judged as they are now', async () => {
  const gone = { name: 'gone', instanceId: 'i-0123456789abcdef0' }
  const { refusals, description } = await inspect([], {
    zones: [{ name: 'us-east-1a', nodes: [gone] }],
  })
  expect(refusals).toEqual([])
  expect(description.zones).toEqual([{ name: 'us-east-1a', nodes: [{ name: node, instanceId }] }])
})

test.for(Object.entries(CONDITIONS))('%s: refused, and nothing changed', async ([, condition]) => {
  const { arrange, run = {}, says, todo, isFirst } = condition
  // There is only this refusal, so its remedy is enough for the run to begin.
  const alone = { evidence: { refusals: [expect.anything()] } }
  const takeBack = await arrange?.()
  try {
    const error = await attempt(run).catch((reason: unknown) => reason)
    expect(error).toMatchObject({
      name: 'PreflightError',
      message: expect.stringMatching(says),
      hint: expect.stringMatching(todo),
      ...(isFirst ? {} : alone),
    })
    expect(proxies.calls.length).toBeGreaterThan(3)
    expect(proxies.calls.filter(({ isMutating }) => isMutating)).toEqual([])
  } finally {
    await takeBack?.()
  }
})

test.for(Object.entries(TOLERATED))('%s: noted, and not refused', async ([, { arrange, says }]) => {
  const takeBack = await arrange?.()
  try {
    const { refusals, notes } = await inspect()
    expect(refusals).toEqual([])
    expect(notes.join('\n')).toMatch(says)
    expect(proxies.calls.filter(({ isMutating }) => isMutating)).toEqual([])
  } finally {
    await takeBack?.()
  }
})

const DENIED = {
  status: 403,
  body: '<Response><Errors><Error><Code>UnauthorizedOperation</Code><Message>No.</Message></Error></Errors></Response>',
}

test.for([
  ['the consent', /^the consent does not allow the fault zone-partition$/],
  ['CreateNetworkAcl', /may not call ec2:CreateNetworkAcl/],
  ['DescribeNetworkInterfaces', /may not/],
] as const)(
  'an optional partition that fails at %s is skipped, not refused',
  async ([at, says]) => {
    if (at === 'the consent')
      await consent({ faults: ALL.filter((one) => one !== 'zone-partition') })
    else proxies.restart(awsSaying({ script: { answers: { [at]: DENIED } } }))
    try {
      const { refusals, description } = await inspect(['zone-partition'])
      expect(refusals).toEqual([])
      expect(description.impossible).toEqual({ 'zone-partition': expect.stringMatching(says) })
    } finally {
      await consent()
    }
  },
)

test('no context, no call', async () => {
  const { kubeconfig } = await kubeconfigFor({})
  await expect(eksTarget({ kubeconfig, namespace: 'x' })).rejects.toThrow(
    '--context is required unless the target is the lab.',
  )
  expect(proxies.calls).toEqual([])
})

test('the command line exits with 3, and leaves no report', async () => {
  await cluster.core.deleteNamespacedConfigMap({ namespace: 'zonefall', name: 'consent' })
  try {
    const { kubeconfig, context } = await kubeconfigFor({})
    const out = join(dir, 'cli')
    const main = join(import.meta.dirname, '../../cli/main.ts')
    const args = ['run', 'cassandra/cordon', '--target', 'eks', '--context', context]
    const call = promisify(execFile)(
      process.execPath,
      [main, ...args, '--kubeconfig', kubeconfig, '--out', out],
      { env: process.env },
    )
    await expect(call).rejects.toMatchObject({
      code: 3,
      stderr: expect.stringMatching(
        /^error: The cluster of context staging has not consented[^\n]*\n {2}npx zonefall init/,
      ),
    })
    expect(await readdir(out).catch(() => [])).toEqual([])
    expect(proxies.calls.filter(({ isMutating }) => isMutating)).toEqual([])
  } finally {
    await consent()
  }
})
