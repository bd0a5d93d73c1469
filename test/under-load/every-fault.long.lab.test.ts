import { afterAll, beforeAll, expect, test } from 'vitest'
import { $ } from 'zx'
import { FAULT_NAMES, lastsUntilHealed } from '../../lib/base/model/built-in-faults.ts'
import { labTarget } from '../../lib/cluster/targets/lab.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'
import { runProject } from './run-project.ts'

const NAME = 'every-fault'
const HOLD_SECONDS = 10
let lab: Awaited<ReturnType<ReturnType<typeof labTarget>['start']>>

beforeAll(async () => {
  const options = { name: NAME, namespace: 'default', keep: false, timers: 'short' } as const
  const { signal } = new AbortController()
  lab = await labTarget({ ...options, images: ['valkey'] }).start({ onStep() {}, signal })
})
afterAll(() => lab.stop())

/** Runs the scenarios of these faults, and returns those that did not pass with a hold. */
async function failuresOf(names: readonly string[], target: readonly string[]): Promise<object[]> {
  const results = await runProject(
    [...names.map((name) => `valkey/every-fault/${name}`), ...target, `--hold=${HOLD_SECONDS}s`],
    { ZONEFALL_LAB: NAME, KUBECONFIG: lab.description.kubeconfig },
  )
  return names.flatMap((name) => {
    const { outcome, reason, numbers: [numbers] = [] } = results[name] ?? {}
    const { lastedMs = 0 } = numbers?.injected?.find((one) => one.name === name) ?? {}
    const isLongEnough = lastedMs > (lastsUntilHealed(name) ? HOLD_SECONDS * 1000 : 0)
    const isRight = outcome === 'pass' && isLongEnough && numbers?.wasHeld
    return isRight ? [] : { name, outcome, reason, lastedMs }
  })
}

test('underLoad injects, holds and heals every fault', { timeout: 60 * 60_000 }, async () => {
  expect(await failuresOf(FAULT_NAMES, ['--target=lab'])).toEqual([])
})

test('it does the same without EC2', { timeout: 15 * 60_000 }, async () => {
  const { kubeconfig, context } = lab.description
  const kubectl = [await labKubectl(), `--kubeconfig=${kubeconfig}`]
  for (const name of ['zonefall', 'zonefall-runs']) await $`${kubectl} create namespace ${name}`
  const consent = [`clusterUid=${lab.clusterUid}`, 'nodeGroups=*', 'faults=*', 'namespaces=*']
  await $`${kubectl} -n zonefall create configmap consent ${consent.map((one) => `--from-literal=${one}`)}`
  const target = ['--target=kubeconfig', `--context=${context}`]
  expect(await failuresOf(['zone-outage', 'zone-partition'], target)).toEqual([])
})
