import { expect, test, vi } from 'vitest'
import { readRecording } from './recording.ts'
import { replay } from './replay.ts'

vi.setConfig({ testTimeout: 120_000 })

/** The answer for the recorded MySQL, which nobody fails over, with this object as its owner. */
async function ownedBy(owner: { apiVersion: string; kind: string }, status: object) {
  const recording = await readRecording('mysql')
  for (const { moments, workload } of Object.values(recording.trials)) {
    for (const { objects } of Object.values(moments)) {
      for (const { kind, metadata } of objects) {
        if (kind === 'StatefulSet')
          metadata!.ownerReferences = [{ ...owner, name: 'shop', uid: 'shop' }]
      }
      objects.push(
        Object.assign(
          { ...owner, metadata: { name: 'shop', namespace: workload.namespace } },
          { status },
        ),
      )
    }
  }
  return (await replay(recording)).zoneLoss![0]!
}

test("a failover that an operator did not finish quotes its object's status, and advises no operator", async () => {
  const ready = {
    type: 'Ready',
    status: 'False',
    reason: 'SwitchPrimary',
    message: "Switching primary to 'shop-1'",
  }
  const answer = await ownedBy(
    { apiVersion: 'k8s.mariadb.com/v1alpha1', kind: 'MariaDB' },
    { conditions: [ready] },
  )

  const cause = answer.rows?.at(-1)?.causes.find(({ id }) => id === 'no-failover')
  expect(cause?.reason).toContain(
    "its status is not ready: SwitchPrimary: Switching primary to 'shop-1'",
  )
  expect(JSON.stringify(answer)).not.toContain('an operator that promotes')
})
