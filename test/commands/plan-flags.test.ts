import { expect, test } from 'vitest'
import { runCommand } from '../benches/run-command.ts'

async function plan(...args: string[]) {
  const env = { ZONEFALL_LAB: 'never-up' }
  const { code, stdout, stderr } = await runCommand(['plan', ...args], { env })
  if (code !== 0) throw new Error(stderr)
  return stdout
}

const BOTH = ['-f', 'etcd=manifests/etcd', '-f', 'valkey=manifests/valkey']
const SLOW = { timeout: 120_000 }

test.for(['etcd', 'valkey'])('a plan for %s has the risks of no other', SLOW, async (name) => {
  const { risks } = JSON.parse(await plan(...BOTH, name, '--json'))
  expect(new Set(risks.map(({ setup }: { setup: string }) => setup))).toEqual(new Set([name]))
})

test('a plan says how long --hold makes the outages of --quick', SLOW, async () => {
  const text = await plan('-f', 'manifests/etcd', '--quick', '--hold', '10m')
  expect(text).toContain('Each fault of these trials lasts at least the 10 min 00 s of --hold.')
  expect(text).not.toMatch(/no outage is long|up to \d+ min/)
})

test('a plan promises no hold of a fault that a body may heal by itself', SLOW, async () => {
  expect(await plan('cassandra/cordon', '--hold', '10m')).toMatch(
    /up to 14 min on the lab\.\n.*only the faults that a body leaves for underLoad/,
  )
  expect(await plan('cassandra/cordon')).toMatch(/about 4 min on the lab\.\nCost/)
})

test('a plan says if the time limit is shorter than the run', SLOW, async () => {
  const warning = /The time limit of 5 min 00 s .* run --resume/
  expect(await plan('-f', 'manifests/etcd', '--time-limit', '5m')).toMatch(warning)
  expect(await plan('-f', 'manifests/etcd', '--time-limit', '2h')).not.toContain('time limit')
})

test.for([
  [['etcd'], 'The lab runs Kubernetes 1.3'],
  [['-f', 'manifests/etcd'], 'The lab runs Kubernetes 1.36.'],
] as const)('a plan of %s names the version of Kubernetes', SLOW, async ([args, sentence]) => {
  expect(await plan(...args)).toContain(sentence)
})
