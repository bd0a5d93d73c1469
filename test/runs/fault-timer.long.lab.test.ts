import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { ListSchedulesCommand } from '@aws-sdk/client-scheduler'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { suspendedProcesses } from '../../lib/cluster/aws/auto-scaling.ts'
import { Aws } from '../../lib/cluster/aws/aws.ts'
import { stateOf, subnetsOf } from '../../lib/cluster/aws/instances.ts'
import { readAssociation } from '../../lib/cluster/aws/network-acls.ts'
import { Cluster } from '../../lib/cluster/kube/client/cluster.ts'
import { awaitNodesUsable } from '../../lib/cluster/kube/node-state.ts'
import { until } from '../../lib/base/std/poll.ts'
import { labTarget } from '../../lib/cluster/targets/lab.ts'
import type { StartedTarget } from '../../lib/cluster/targets/target.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { CRASH_AT, OBSERVED } from '../crash/crash-hook.ts'

/**
 * Tests that AWS heals if nobody else does. It takes twenty minutes. AWS waits five minutes before
 * it assumes that a run is dead, and five more before groups may replace nodes again.
 */
const NAME = 'fault-timer-test'
const AWS_ACTS_MS = 8 * 60_000
let started: StartedTarget
let aws: Aws
let out = ''

beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'zonefall-timer-'))
  const target = labTarget({ namespace: 'default', keep: false, name: NAME, timers: 'short' })
  const { signal } = new AbortController()
  started = await target.start({ onStep: () => undefined, signal })
  if (!started.description.aws) throw new Error('the lab has EC2')
  aws = new Aws(started.description.aws)
})
afterAll(async () => {
  await aws.close()
  await started.stop()
  await rm(out, { recursive: true })
})

const schedules = async () => {
  const { client } = await aws.scheduler()
  return (await client.send(new ListSchedulesCommand({}))).Schedules?.length
}
const instances = async () => {
  const found = await (await aws.ec2()).listInstances()
  return Object.fromEntries(found.map((one) => [one.InstanceId, stateOf(one)]))
}

/** Kills a run when its fault is complete, and leaves everything as it is. */
async function killDuring(fault: string): Promise<void> {
  const args = ['lab', NAME, 'default', out, '{}', `crash/crash/${fault}-is-taken-back`]
  const run = spawn(
    process.execPath,
    [join(import.meta.dirname, '../benches/supervise.ts'), ...args],
    { stdio: ['ignore', 'inherit', 'inherit'], env: { ...process.env, [CRASH_AT]: OBSERVED } },
  )
  expect(await once(run, 'exit')).toEqual([null, 'SIGKILL'])
}

async function nodesUsable(): Promise<void> {
  const { kubeconfig, context, zones } = started.description
  const nodes = zones.flatMap((zone) => zone.nodes.map(({ name }) => name))
  await awaitNodesUsable(await Cluster.connect({ kubeconfig, context }), nodes)
}

async function cleanUp(): Promise<void> {
  const args = [join(INSTALL_ROOT, 'lib/cli/main.ts'), 'cleanup', '--out', out]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  expect(stdout).toMatch(/changes were undone/)
  expect(await schedules()).toBe(0)
}

const wait = { budget: 'instanceState', budgetMs: AWS_ACTS_MS } as const

test(
  'a run is killed while a zone has no power: AWS starts its node, and then lets its group work',
  async () => {
    const before = await instances()
    await killDuring('power-cut')
    const dark = Object.values(await instances()).filter((state) => state === 'stopped')
    expect(dark).toHaveLength(1)
    expect(await schedules()).toBe(3)

    await until({ what: 'AWS to start the instance', ...wait }, async () => {
      const seen = await instances()
      const isBack = Object.values(seen).every((state) => state === 'running')
      return isBack || seen
    })
    await nodesUsable()
    await until({ what: 'AWS to resume the group', ...wait }, async () => {
      const groups = await (await aws.autoScaling()).listGroups()
      const seen = groups.flatMap((group) => suspendedProcesses(group))
      return seen.length === 0 || seen
    })
    expect(await schedules()).toBe(0)
    await cleanUp()
    expect(await instances()).toEqual(before)
  },
  25 * 60_000,
)

test(
  'a run is killed while a zone is cut off: AWS opens its network ACL',
  async () => {
    const ec2 = await aws.ec2()
    const subnets = subnetsOf(await ec2.listInstances())
    const acls = () => Promise.all(subnets.map((id) => readAssociation(ec2, id)))
    const before = await acls()
    await killDuring('zone-partition')
    expect((await acls()).filter((acl) => acl?.token !== undefined)).toHaveLength(1)
    expect(await schedules()).toBe(2)

    await until({ what: 'AWS to allow all traffic', ...wait }, async () => {
      const seen = await schedules()
      return seen === 0 || `${seen} schedules`
    })
    await nodesUsable()
    await cleanUp()
    const aclIds = (found: typeof before) => found.map((acl) => acl?.aclId)
    expect(aclIds(await acls())).toEqual(aclIds(before))
  },
  15 * 60_000,
)
