import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { RunOptions } from '../../run/records.ts'
import { isSharedWithNext, leaveDeployment, takeLeftDeployment } from './left-deployment.ts'

const clients = 'scenarios/cassandra/clients.scenario.ts'
const cordon = 'scenarios/cassandra/cordon.scenario.ts'
const mysql = 'scenarios/mysql/clients.scenario.ts'
const options: RunOptions = { tier: 'nightly', keep: false, manifests: {}, require: [] }

function runOf(atOnce: number, changed: Partial<RunOptions> = {}) {
  const files = [clients, cordon, mysql].map((file) => ({ file, namespace: 'default' }))
  return { stages: [{ atOnce, files }], options: { ...options, ...changed } }
}

test('a file goes on with the deployment of the one before it if both have the same manifests', () => {
  const run = runOf(1)
  expect([clients, cordon, mysql].map((file) => isSharedWithNext(run, file))).toEqual([
    true,
    false,
    false,
  ])
})

test('files that run side by side, with --fresh or with a planted defect share none', () => {
  for (const run of [runOf(2), runOf(1, { fresh: true }), runOf(1, { sabotage: 'write-dropped' })])
    expect(isSharedWithNext(run, clients)).toBe(false)
})

test('what a file left is there once', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'zonefall-left-'))
  const claim = 'data-cassandra-0'
  const left = {
    madeBy: clients,
    env: { CASSANDRA_COMMITLOG_SYNC: 'batch' },
    predictions: [{ index: 0, claim, zone: undefined, why: 'the scheduler picks the node first' }],
  }
  try {
    await leaveDeployment({ dir }, left)
    expect(await takeLeftDeployment({ dir })).toEqual(left)
    expect(await takeLeftDeployment({ dir })).toBeUndefined()
  } finally {
    await rm(dir, { recursive: true })
  }
})
