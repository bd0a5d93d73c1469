import assert from 'node:assert/strict'
import { scenario } from '../../fixtures/index.ts'
import { applyHooks, loadHooks } from '../../lib/databases/hooks.ts'
import { readMembers } from '../../lib/databases/postgresql/patroni/members.ts'
import { switchOverPatroni } from '../../lib/databases/postgresql/patroni/switch-over.ts'
import type { ScenarioContext } from '../../lib/runner/scenario/context.ts'

/** Declares a scenario that makes each of three pods the primary in turn. */
export function switchAround(): void {
  const options = { title: 'each candidate becomes the primary', typicalSeconds: 240 }
  scenario('around', options, async ({ database: { context } }) => {
    const { facts } = (await context.deployment()).database
    const tested = applyHooks(facts, await loadHooks(facts)).trial
    const first = await tested.review(context)
    const pods = (await (await context.deployment()).placements()).map(({ pod }) => pod)
    assert.deepEqual((first.candidates ?? pods).toSorted(), pods.toSorted())
    const asynchronous = await asynchronousStandby(context)
    const rank = (pod: string): number => (pod === first.primary ? 2 : Number(pod !== asynchronous))
    for (const pod of pods.toSorted((a, b) => rank(a) - rank(b))) {
      await tested.promote?.(context, pod)
      const review = await tested.review(context)
      assert.equal(review.primary, pod)
      assert.deepEqual(
        review.risks.map(({ id }) => id),
        first.risks.map(({ id }) => id),
      )
    }
    const next = await asynchronousStandby(context)
    if (next !== undefined) {
      // Patroni then has no synchronous standby until its next cycle, as after its first start.
      const own = await context.ownDeployment()
      const { namespace } = own.workload
      await context.change(own, 'delete the record of the synchronous standby', ({ core }) =>
        core.deleteNamespacedEndpoints({ namespace, name: 'patroni-sync' }),
      )
      await switchOverPatroni(context, next, { isIdle: false })
      assert.equal((await tested.review(context)).primary, next)
    }
    context.control.evidence({ check: 'switchovers', verdict: 'true', summary: pods.join(', ') })
  })
}

/** The standby to which Patroni has no direct switchover in synchronous mode. */
async function asynchronousStandby(context: ScenarioContext): Promise<string | undefined> {
  const pods = await (await context.deployment()).pods()
  if (pods[0]?.metadata?.labels?.['app'] !== 'patroni') return undefined
  const members = await readMembers(context.run.cluster, pods[0], pods)
  assert.ok(members)
  return members.find(({ isLeader, isSynchronous }) => !isLeader && !isSynchronous)?.pod
}
