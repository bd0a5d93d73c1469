import { describe, expect, it } from 'vitest'
import type { FaultPicture } from '../base/model/fault-numbers.ts'
import type { TimelineEvent } from '../base/model/timeline.ts'
import { NO_RECORD } from '../base/model/operation.ts'
import { faultNumbers, numbersLine } from './fault-numbers.ts'
import { pictureMarkup } from './html-picture.ts'
import { mapTable } from './map-table.ts'
import { cluster, harness, OUTAGE, STORY, ZONE_NODE } from './testing/fault-story-sample.ts'
import { searchedFault } from './testing/search-sample.ts'
import type { ServedOperation, ZoneOperations } from './zone-service.ts'

const zones = [
  { name: 'us-east-1a', nodes: [{ name: ZONE_NODE }] },
  { name: 'us-east-1b', nodes: [{ name: 'ip-10-0-2-10' }] },
]

function pictureOf(
  events: readonly TimelineEvent[],
  clients: readonly ZoneOperations[] = [],
): FaultPicture {
  const [numbers] = faultNumbers(events, { ...STORY, zones }, { zones: clients })
  if (!numbers?.picture) throw new Error('there is no picture')
  return numbers.picture
}

/** `pod/db-0 in us-east-1a: ready, gone 310`: each state with the seconds since the injection. */
function lanesOf(events: readonly TimelineEvent[]): string[] {
  return pictureOf(events).lanes.map(({ subject, zone, states }) => {
    const told = states.map(({ atMs, state }, i) => (i === 0 ? state : `${state} ${atMs / 1000}`))
    return `${subject} in ${zone ?? '?'}: ${told.join(', ')}`
  })
}

const BOUND = [
  { ...cluster(25, 'pod.bound', 'pod/db-0'), data: { node: ZONE_NODE } },
  { ...cluster(22, 'attachment.attached', 'attachment/pv-0'), data: { node: ZONE_NODE } },
  { ...cluster(21, 'claim.phase', 'claim/data-db-0'), data: { volume: 'pv-0' } },
]

describe('the lanes of a picture', () => {
  it("leave out a Job's pod that has finished", () => {
    const job = [...OUTAGE, cluster(30, 'pod.not-ready', 'pod/schema')]
    const finished = cluster(30, 'pod.phase', 'pod/schema', { phase: 'Succeeded' })
    expect(lanesOf(job)).toContain('pod/schema in ?: not-ready')
    expect(lanesOf([...job, finished])).toEqual(lanesOf(OUTAGE))
  })

  it('say when zones, nodes, pods and volumes were away, zone by zone', () => {
    expect(lanesOf([...OUTAGE, ...BOUND])).toEqual([
      'zone/us-east-1a in us-east-1a: ready, broken 0, ready 332',
      `node/${ZONE_NODE} in us-east-1a: ready, not-ready 51, gone 301, ready 331`,
      'pod/db-0 in us-east-1a: ready, not-ready 52, ending 300, gone 310, pending 311, ready 362',
      'volume/data-db-0 in us-east-1a: ready, gone 315, ready 336',
      'zone/us-east-1b in us-east-1b: ready',
      'node/ip-10-0-2-10 in us-east-1b: ready',
    ])
  })

  it('keep what was away for good, and have no time in which it was back in between', () => {
    const [, , pod] = lanesOf([
      ...OUTAGE.filter(({ atMs, subject }) => atMs < 400_000 || subject !== 'pod/db-0'),
      ...BOUND,
      cluster(200, 'pod.ready', 'pod/db-0'),
      cluster(210, 'pod.not-ready', 'pod/db-0'),
    ])
    expect(pod).toBe('pod/db-0 in us-east-1a: ready, not-ready 52, ready 100, not-ready 110')
  })

  it('have a node that took another’s place, in the zone that it says, and nothing else new', () => {
    const joins = [
      cluster(445, 'node.added', 'node/new'),
      { ...cluster(455, 'node.ready', 'node/new'), data: { zone: 'us-east-1a' } },
      cluster(445, 'pod.created', 'pod/canary'),
      cluster(446, 'pod.ready', 'pod/canary'),
      cluster(150, 'pod.not-ready', 'pod/agent-a'),
    ]
    const subjects = lanesOf([...OUTAGE, ...joins]).filter((lane) => /new|canary|agent/.test(lane))
    expect(subjects).toEqual(['node/new in us-east-1a: absent, starting 345, ready 355'])
    const kept = OUTAGE.filter(({ kind }) => kind !== 'node.deleted')
    expect(lanesOf([...kept, ...joins]).join()).not.toContain('node/new')
  })

  it('leave out deletions that nobody heals, unless all was not well after', () => {
    const paused = harness(103, 'fault.injected', 'pod/db-0')
    const events = [...OUTAGE, ...BOUND, paused]
    expect(lanesOf(events)).toEqual(lanesOf([...OUTAGE, ...BOUND]))
    // A fault that is healed later has a length, and is in the zone of its object.
    expect(lanesOf([...events, harness(110, 'fault.healed', 'pod/db-0')])).toContain(
      'pod/db-0 in us-east-1a: ready, broken 3, ready 10',
    )
    const unhealed = OUTAGE.filter(({ kind }) => !/^fault\.(healed|recovered)|wait/.test(kind))
    expect(lanesOf([...unhealed, ...BOUND])[0]).toBe(
      'zone/us-east-1a in us-east-1a: ready, broken 0',
    )
    expect(pictureOf(unhealed)).not.toHaveProperty('steadyMs')
  })

  it("end a failed scenario's fault with its undo, and not with the whole clean-up", () => {
    const { subject: _none, ...cleanUp } = harness(187, 'heal.begin')
    const events = [
      { ...harness(100, 'fault.planned'), data: { touches: ['subnet/s-1'] } },
      harness(100, 'fault.injected'),
      cleanUp,
      harness(188, 'undo.end', 'subnet/s-1'),
      harness(222, 'undo.end', 'pod/agent-a'),
      { ...cleanUp, kind: 'heal.end', atMs: 223_000, data: { ok: true } },
    ]
    expect(lanesOf(events)[0]).toBe('zone/us-east-1a in us-east-1a: ready, broken 0, ready 88')
  })

  it('are bounded, and first leave out what nothing happened to', () => {
    const many = Array.from({ length: 100 }, (_, i) => [
      cluster(30, 'pod.created', `pod/many-${i}`),
      cluster(31, 'pod.ready', `pod/many-${i}`),
    ]).flat()
    const flapping = Array.from({ length: 500 }, (_, i) =>
      cluster(110 + i / 10, i % 2 === 0 ? 'pod.not-ready' : 'pod.ready', 'pod/many-99'),
    )
    const { lanes, omitted } = pictureOf([...OUTAGE, ...many, ...flapping])
    expect([lanes.length, omitted]).toEqual([30, 76])
    expect(lanes.map(({ subject }) => subject)).toContain('pod/db-0')
    const flaps = lanes.find(({ subject }) => subject === 'pod/many-99')?.states
    expect(flaps).toHaveLength(40)
    expect(flaps?.at(-1)).toEqual({ atMs: 59_900, state: 'ready' })
  })
})

it('counts what clients were served in at most 100 buckets, by when it was due', () => {
  const operations = Array.from({ length: 4000 }, (_, i): ServedOperation => {
    const dueMs = 92_000 + i * 100
    const isOut = dueMs >= 104_000 && dueMs < 204_000
    return { dueMs, doneMs: dueMs + (isOut ? 2000 : 10), outcome: isOut ? 'fail' : 'ok' }
  })
  const client = { zone: 'us-east-1a', operations, clockUncertaintyMs: 0 }
  const { fromMs, untilMs, steadyMs, bucketMs, clients } = pictureOf(OUTAGE, [client])
  // Steady state is after 371 s. The picture shows 8 % more after it, and before it the whole
  // scenario.
  expect({ fromMs, untilMs, steadyMs, bucketMs }).toEqual({
    fromMs: -10_000,
    untilMs: 400_000,
    steadyMs: 371_000,
    bucketMs: 5000,
  })
  const [one] = clients
  expect(one?.served.slice(0, 5)).toEqual([30, 50, 40, 0, 0])
  expect(one?.unserved.slice(0, 5)).toEqual([0, 0, 10, 50, 50])
  expect(one?.p99Ms.slice(0, 5)).toEqual([10, 10, 10, null, null])
  expect(one?.served).toHaveLength((untilMs - fromMs) / bucketMs)
})

it.for(['mysql-client', 'zonefall-canary-abc'])('the pod %s is no part of the story', (name) => {
  const own = [
    cluster(30, 'pod.created', `pod/${name}`),
    cluster(31, 'pod.ready', `pod/${name}`, { node: ZONE_NODE }),
    cluster(117, 'pod.deleted', `pod/${name}`),
  ]
  const of = { ...STORY, zones }
  expect(faultNumbers([...OUTAGE, ...own], of)).toEqual(faultNumbers(OUTAGE, of))
})

it('a client that died is not measured, and has no red bar', () => {
  const operations = Array.from({ length: 4000 }, (_, i): ServedOperation => {
    const dueMs = 92_000 + i * 100
    const fate = dueMs < 104_000 ? {} : ({ outcome: 'info', error: NO_RECORD } as const)
    return { dueMs, doneMs: dueMs, outcome: 'ok', ...fate }
  })
  const client = { zone: 'us-east-1a', operations, clockUncertaintyMs: 0 }
  const [numbers] = faultNumbers(OUTAGE, { ...STORY, zones }, { zones: [client] })
  const page = pictureMarkup(numbers!)?.text
  expect(page).toContain('<path class="unserved" d="" />')
  expect(page).toMatch(/<path class="unrecorded" d="M[^]*<small>not measured</)
  expect(numbersLine(numbers!)).toMatch(/^Clients in us-east-1a were not measured, because/)
  expect(numbers?.phases.map(({ phase }) => phase)).not.toContain('first-failure')
})

it('the map shows when a pod was away, if it was back before the heal', () => {
  const events = [
    cluster(20, 'pod.ready', 'pod/db-0', { node: ZONE_NODE }),
    harness(100, 'fault.injected', 'pod/db-0'),
    cluster(110, 'pod.not-ready', 'pod/db-0'),
    cluster(130, 'pod.ready', 'pod/db-0'),
    ...['heal.begin', 'fault.healed', 'fault.recovered'].map((kind) =>
      harness(164, kind, 'pod/db-0'),
    ),
  ]
  const { columns, rows } = mapTable(faultNumbers(events, { ...STORY, zones })[0]!.map!)
  expect([columns, rows[0]]).toEqual([
    ['zone', 'before the fault', '10 s into the fault'],
    ['us-east-1a', 'db-0', 'db-0 (not Ready)'],
  ])
})

it('slow answers are not drawn as served, and a search neither as served nor as down', () => {
  const fault = searchedFault()
  const { searches, clients } = fault.picture!
  const { served, late, unserved } = clients[0]!
  expect(searches).toEqual([{ fromMs: 12_000, untilMs: 28_000 }])
  // The picture begins at 5 s, and has a bucket for each second.
  expect(late?.slice(8, 14)).toEqual([0, 10, 10, 10, 10, 0])
  expect(new Set([...served.slice(17, 33), ...unserved.slice(17, 33)])).toEqual(new Set([0]))
  const page = String(pictureMarkup(fault))
  const drawn = (name: string) => new RegExp(`class="${name}"\\s+d="([^"]*)`).exec(page)?.[1]
  expect(drawn('late')).toContain('M9 100v-92')
  expect(drawn('served')).not.toContain('M9 ')
  expect(page).toMatch(/<i\s+class="search"[^]*search for headroom/)
})
