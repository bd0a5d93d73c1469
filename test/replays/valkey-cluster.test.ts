import { assert, expect, test, vi } from 'vitest'
import type { ClusterNode, Details } from '../../lib/databases/valkey-cluster/shards.ts'
import type { ZoneLossAnswer } from '../../lib/base/model/summary.ts'
import { type Moment, readRecording, type RecordedTrial } from './recording.ts'
import { replay } from './replay.ts'

vi.setConfig({ testTimeout: 120_000 })

/** Replays the run that survived. It lost us-east-1a, b and c, with the primaries 0, 3 and 8. */
async function edited(edit: (trials: readonly RecordedTrial[]) => void): Promise<ZoneLossAnswer> {
  const recording = await readRecording('valkey-cluster-wait')
  edit(recording.runFile.selected.flatMap(({ id }) => recording.trials[id] ?? []))
  return (await replay(recording)).zoneLoss![0]!
}

/** The list of nodes that each server gave, by the number of its pod. */
function listsIn({ answers }: Moment): Map<number, ClusterNode[]> {
  const lists = Object.entries(answers).map(([question, answer]) => {
    const { details }: { details: Details & { nodes: ClusterNode[] } } = Object(answer).value
    return [Number(/-(\d):/.exec(question)?.[1]), details.nodes] as const
  })
  return new Map(lists)
}

function selfIn(moment: Moment, pod: number): ClusterNode {
  const nodes = listsIn(moment).get(pod) ?? []
  const self = nodes.find(({ flags }) => flags.includes('myself'))
  assert(self)
  return self
}

/** Changes what all servers say about each node. */
function editNodes(moment: Moment, edit: (node: ClusterNode) => object | false): void {
  for (const node of [...listsIn(moment).values()].flat()) Object.assign(node, edit(node))
}

test('a primary that had left the zone before the fault makes the trial unknown', async () => {
  const answer = await edited(([first]) => {
    const { before, dark } = first!.moments
    const { id } = selfIn(before, 0)
    editNodes(dark, (node) => node.id === id && { primaryId: 'another', slots: [] })
  })
  expect(answer).toMatchObject({
    survives: null,
    text: expect.stringContaining('valkey-cluster-0 was not seen to be a primary'),
  })
})

/** Leaves the primary 0 with one replica, in its own zone. */
function gatherFirstShard({ moments: { before } }: RecordedTrial): void {
  const [own, other] = [selfIn(before, 0).id, selfIn(before, 3).id]
  editNodes(before, ({ primaryId }) => primaryId === own && { primaryId: other })
  const neighbour = selfIn(before, 4).id
  editNodes(before, ({ id }) => id === neighbour && { primaryId: own })
}

test('a shard within one zone fails at once, although the clients were served', async () => {
  const answer = await edited(([first]) => gatherFirstShard(first!))
  expect(answer).toMatchObject({
    survives: false,
    rows: [
      { zone: 'us-east-1a', causes: expect.arrayContaining([causeWith('shard-in-one-zone')]) },
    ],
  })
})

test('a shard within one zone does not fail a trial in which that zone is only sick', async () => {
  const { runFile, trials, answered } = await readRecording('valkey-cluster-wait')
  const first = runFile.selected[0]!
  const id = first.id.replace(/[^/]+$/, 'link-cut')
  gatherFirstShard(trials[first.id]!)
  Object.assign(runFile, { selected: [{ ...first, id }] })
  runFile.options.zone = 'us-east-1a'

  const { zoneLoss } = await replay(
    { runFile, trials: { [id]: trials[first.id]! }, answered },
    (site, { plan }) => {
      // The recorded zone came back before a sick one would.
      Object.assign(plan, { holdMs: 0 })
      return { ...site, nodes: [] }
    },
  )

  expect(zoneLoss?.[0]?.rows).toMatchObject([
    { fault: 'zone-link-cut', towards: 'us-east-1b', hasNoLimit: true, survived: true, causes: [] },
  ])
})

test('primaries that stay together after the last trial make the answer unknown', async () => {
  const answer = await edited((trials) => {
    const { after } = trials.at(-1)!.moments
    const { id: old, slots } = selfIn(after, 8)
    const next = selfIn(after, 6).id
    editNodes(after, ({ id, primaryId }) => {
      if (id === next) return { primaryId: undefined, slots }
      return (id === old || primaryId === old) && { primaryId: next, slots: [] }
    })
  })
  expect(answer).toMatchObject({
    survives: null,
    rows: [{ survived: true }, { survived: true }, { survived: true }],
    text: expect.stringContaining('Since the trial in us-east-1c, us-east-1a has 2 of the 3'),
  })
})

function causeWith(id: string): unknown {
  return expect.objectContaining({ id })
}
