import { vi } from 'vitest'
import * as exec from '../../lib/cluster/kube/streams/exec.ts'
import * as workloads from '../../lib/cluster/manifests/workload/workload.ts'
import type { Drained } from '../../lib/faults/drain-zone.ts'
import type { Interruption } from '../../lib/faults/interrupt-instance.ts'
import { DrainExpectations } from '../../lib/runner/scenario/faults-fixture/drain-expectations.ts'
import { InterruptionExpectations } from '../../lib/runner/scenario/faults-fixture/interruption-expectations.ts'
import * as outageGuard from '../../lib/runner/scenario/faults/outage-guard.ts'
import type { PodExpectations } from '../../lib/runner/scenario/pods/pod-expectations.ts'
import type { Bench, Case, Cases } from './frame.ts'
import { MadeUpCluster, type PodState, standIn } from './made-up-cluster.ts'

type Change = (cluster: MadeUpCluster) => void

/** The story of `db-0` in zone a, in its order. */
interface Story {
  readonly hasVolumes?: boolean
  readonly beforeWatch?: Change
  readonly isWatched?: boolean
  readonly beforeCheck?: Change
  /** Five seconds into the check. */
  readonly meanwhile?: Change
}

function checking(check: (checks: PodExpectations) => Promise<void>): (story: Story) => Case[2] {
  return ({ hasVolumes = true, isWatched = true, ...story }) =>
    async (bench) => {
      const cluster = new MadeUpCluster(bench, ['a', 'b', 'c'], { hasVolumes })
      vi.spyOn(outageGuard, 'outageFactsOf').mockResolvedValue(
        standIn({ nodes: [], pods: [], target: {} }),
      )
      const pod = await cluster.pod()
      story.beforeWatch?.(cluster)
      if (isWatched) await pod.watch()
      story.beforeCheck?.(cluster)
      setTimeout(() => story.meanwhile?.(cluster), 5000)
      await check(bench.expect(pod))
    }
}

function becomes(state: PodState): Change {
  return (cluster) => cluster.setPod(0, state)
}

function waitsFor(reasons: string): Change {
  return (cluster) => {
    cluster.cordoned.add('a')
    cluster.setPod(0, { uid: 'new', unschedulable: `0/3 nodes are available: ${reasons}.` })
  }
}

function answers(stdout: string, exitCode = 0): Story {
  return {
    beforeCheck: () => {
      vi.spyOn(workloads, 'hostOf').mockReturnValue('db-0.db')
      vi.spyOn(exec, 'probeInPod').mockResolvedValue({ stdout, stderr: '', exitCode })
    },
  }
}

function drained(
  matcher: 'toHaveEvicted' | 'toHaveBeenRefusedFor',
  effect: Partial<Record<keyof Drained, readonly object[]>>,
): Case[2] {
  return async (bench: Bench) => {
    const cluster = new MadeUpCluster(bench, ['a'])
    const drain = { plan: { place: 'zone a' }, effect: { evicted: [], refused: [], ...effect } }
    const checks = new DrainExpectations(cluster.context, standIn(drain))
    bench.expect({ checks })[matcher](await cluster.pod())
  }
}

function noticed(effect: Partial<Interruption>): Case[2] {
  return async (bench: Bench) => {
    const { context } = new MadeUpCluster(bench, ['a'])
    const whole = { changes: [], stopped: [], stillRunning: [], refused: [], ...effect }
    bench.expect({ checks: new InterruptionExpectations(context, whole) }).toHaveStoppedInTime()
  }
}

const goes: Change = (cluster) => cluster.removePod(0)
const losesWatch: Change = (cluster) => void (cluster.watchProblem = 'the API server is away')
const isReplaced = becomes({ uid: 'new', zone: 'a' })
const isDown = becomes({ zone: 'a', isReady: false })
const isUp = becomes({ zone: 'a' })
const isMarked = becomes({ zone: 'a', isDeleting: true })
const waits = waitsFor('1 node(s) were unschedulable, 2 node(s) had volume node affinity conflict')
const evicted = [{ name: 'db-0', uid: 'db-0' }]
const refused = [{ pod: 'db-0', times: 3, said: 'It would violate the budget.' }]

const pending = checking((pod) =>
  pod.toStayPending({ reasons: { closedNodes: ['node-a'], because: 'unschedulable' } }),
)
const held = checking((pod) => pod.toBeHeld())
const missing = checking((pod) => pod.toStayMissing())
const ready = checking((pod) => pod.toStayReady())
const returns = checking((pod) => pod.toReturn({ sameName: true, sameVolume: true }))
const known = checking((pod) => pod.toBeKnownByName())
const predicted = checking((pod) => pod.toHaveItsVolumeWherePredicted())
const leaves = checking((pod) => pod.toHaveLeftItsClaimBehind())

export const cases: Cases = {
  'PodExpectations.toStayPending': [
    ['true', /stayed Pending for 60/, pending({ beforeCheck: waits })],
    [
      'true',
      /stayed Pending .* 0\/3 nodes/,
      pending({ beforeCheck: waits, meanwhile: ({ zones }) => zones.add('d') }),
    ],
    [
      'true',
      /stayed Pending .* 2 node/,
      pending({ beforeCheck: waits, meanwhile: ({ zones }) => zones.delete('c') }),
    ],
    [
      'false',
      /Nothing keeps the pod off node node-a/,
      pending({ beforeCheck: waits, meanwhile: ({ cordoned }) => cordoned.clear() }),
    ],
    ['false', /was bound to node node-a/, pending({ beforeCheck: waits, meanwhile: isReplaced })],
    [
      'true',
      /stayed Pending .* 0\/3 nodes/,
      pending({ beforeWatch: ({ zones }) => zones.add('d'), beforeCheck: waits }),
    ],
    [
      'false',
      /The scheduler counts 3 nodes/,
      pending({
        beforeWatch: ({ zones }) => zones.add('d'),
        beforeCheck: waitsFor('3 Insufficient cpu'),
      }),
    ],
    [
      'unknown',
      /node-d .* joined during the run/,
      pending({ beforeCheck: waits, meanwhile: becomes({ uid: 'new', zone: 'd' }) }),
    ],
    ['false', /The scheduler said/, pending({ beforeCheck: waitsFor('3 Insufficient cpu') })],
    ['empty', /No replacement/, pending({ beforeCheck: goes })],
    ['unknown', /not watched throughout/, pending({ beforeCheck: waits, meanwhile: losesWatch })],
  ],
  'PodExpectations.toBeHeld': [
    ['true', /Terminating for 30/, held({ beforeCheck: isMarked })],
    ['false', /went away/, held({ beforeCheck: isMarked, meanwhile: goes })],
    ['false', /was replaced/, held({ beforeCheck: isMarked, meanwhile: isReplaced })],
    ['empty', /not marked for deletion/, held({ beforeWatch: goes })],
  ],
  'PodExpectations.toStayMissing': [
    ['true', /Nothing replaced pod db-0 for 30/, missing({ beforeCheck: goes })],
    ['false', /was replaced/, missing({ beforeCheck: goes, meanwhile: isReplaced })],
    ['empty', /is still there/, missing({})],
    ['unknown', /not watched throughout/, missing({ beforeCheck: goes, meanwhile: losesWatch })],
  ],
  'PodExpectations.toStayReady': [
    ['true', /was Ready for 30/, ready({})],
    ['false', /was not Ready/, ready({ meanwhile: becomes({ zone: 'a', isReady: false }) })],
    ['false', /was not Ready on node-a/, ready({ meanwhile: goes })],
    ['empty', /no pod db-0 to watch/, ready({ beforeWatch: goes })],
    ['empty', /db-0 was not watched/, ready({ isWatched: false })],
  ],
  'PodExpectations.toReturn': [
    ['true', /came back in zone a on volume vol-pv-0/, returns({ meanwhile: isReplaced })],
    [
      'false',
      /was on volume vol-pv-0 and is on vol-other/,
      returns({
        beforeCheck: (cluster) => cluster.setVolume(0, 'a', 'other'),
        meanwhile: isReplaced,
      }),
    ],
    ['false', /runs in zone b/, returns({ meanwhile: becomes({ uid: 'new', zone: 'b' }) })],
    ['true', /came back in zone a/, returns({ beforeCheck: isDown, meanwhile: isUp })],
    ['false', /did not return by itself/, returns({ beforeCheck: isDown })],
    ['false', /nothing replaced it, and/, returns({ beforeCheck: isDown, meanwhile: isMarked })],
    ['false', /was never placed/, returns({ beforeCheck: waits })],
    ['empty', /nothing replaced it/, returns({})],
    ['empty', /has no volume/, returns({ hasVolumes: false, meanwhile: isReplaced })],
  ],
  'PodExpectations.toBeKnownByName': [
    ['true', /leads to 10.0.0.1, asked on node-a, node-b/, known(answers('10.0.0.1 STREAM'))],
    ['false', /leads to 10.0.0.9, not to 10.0.0.1/, known(answers('10.0.0.9 STREAM'))],
    ['false', /leads to nothing/, known(answers('', 2))],
    ['empty', /no means to ask/, known(answers('', 127))],
  ],
  'PodExpectations.toHaveItsVolumeWherePredicted': [
    ['true', /data-db-0 → a/, predicted({})],
    ['false', /is in b, not in a/, predicted({ beforeCheck: (all) => all.setVolume(0, 'b') })],
    ['empty', /no claim to compare/, predicted({ hasVolumes: false })],
  ],
  'PodExpectations.toHaveLeftItsClaimBehind': [
    ['true', /data-db-0 is still Bound/, leaves({ beforeCheck: goes })],
    ['false', /Pod db-0 is still there/, leaves({})],
    [
      'false',
      /Claim data-db-0 is gone/,
      leaves({ beforeWatch: goes, beforeCheck: ({ claims }) => claims.clear() }),
    ],
    ['empty', /had no claim/, leaves({ hasVolumes: false, beforeCheck: goes })],
  ],
  'InterruptionExpectations.toHaveStoppedInTime': [
    ['true', /db-0 had stopped after 9/, noticed({ stopped: [{ pod: 'db-0', afterMs: 9000 }] })],
    ['false', /not stopped.*refused to evict db-0 3/, noticed({ stillRunning: ['db-0'], refused })],
    [
      'false',
      /db-0 had not stopped/,
      noticed({ stillRunning: ['db-0'], stopped: [{ pod: 'proxy', afterMs: 1 }] }),
    ],
    ['empty', /nothing/, noticed({})],
  ],
  'DrainExpectations.toHaveEvicted': [
    ['true', /was evicted from zone a/, drained('toHaveEvicted', { evicted, refused })],
    ['false', /violate the budget/, drained('toHaveEvicted', { refused })],
    ['empty', /nobody asked/, drained('toHaveEvicted', {})],
  ],
  'DrainExpectations.toHaveBeenRefusedFor': [
    ['true', /refused 3 times/, drained('toHaveBeenRefusedFor', { refused })],
    ['false', /was evicted/, drained('toHaveBeenRefusedFor', { evicted, refused })],
    [
      'false',
      /db-0 was evicted/,
      drained('toHaveBeenRefusedFor', { evicted: [{ name: 'db-0', uid: 'new' }], refused }),
    ],
    ['empty', /Nobody asked/, drained('toHaveBeenRefusedFor', {})],
  ],
}
