import { expect, test } from 'vitest'
import { holdsOf } from '../../lib/base/model/fault-events.ts'
import { type Case, durable, limited, playLoad } from './played-load.ts'
import { seconds, type Stage } from './played-scenario.ts'
import { NO_RECORD } from '../../lib/base/model/operation.ts'

const late: Case = { holdSeconds: 20, waitSeconds: 8, isDown: (age) => age > 15 }
const lateWrites: Case = { ...late, isDown: (age, { kind }) => age > 15 && kind === 'insert' }
const LATE = /^fail The writes were served steadily until about 1\d.* when the hold ended/
const loss: Case = { holdSeconds: 0, losesWrites: true }
const LOSS = /^fail .*7 of \d+ acknowledged writes were lost.* set the goal rpo, or call/
const earlier = (lost: number, unread = 0): Case => ({
  holdSeconds: 0,
  earlierWrites: { count: 900, lost, unread },
})
const EARLIER = /^fail 3 of 900 acknowledged writes of earlier loads were lost/
const measured: NonNullable<Case['judge']> = (it) => it.toHaveTheirLossMeasured()
const slowAtRate: Case = {
  body: limited,
  isRateStated: true,
  waitSeconds: 60,
  isDown: (age) => age < 33,
}
const RPO = { goals: { rpoMs: 60_000 } }
const sickAfter = (after: number) => async (stage: Stage) =>
  void seconds(after).then(() => (stage.problems = ['A replica has stopped.']))

test.for<[string, Case, RegExp]>([
  ['late harm below the limit', late, LATE],
  [
    'late harm after a slow body',
    { ...late, body: async (on) => [await on.inject('cordon-zone', 'a'), await seconds(30)] },
    LATE,
  ],
  [
    'late harm in the phase during',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'during', maxGapMs: 100_000 }) },
    LATE,
  ],
  [
    'an outage that only the heal ends within its limit',
    {
      ...late,
      isDown: (age) => age > 2,
      judge: (it) => it.toHaveBeenAvailable({ maxGapMs: 150_000, minAcknowledged: 5 }),
    },
    /^fail The writes were still down 28 s after the fault/,
  ],
  ['late harm without its matcher', { ...late, judge: durable }, LATE],
  [
    'late harm after a kill',
    { ...late, fault: 'kill-process', staysDown: true, judge: durable },
    LATE,
  ],
  [
    'late harm before the judged phase',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'after' }) },
    LATE,
  ],
  [
    'late harm after the judged phase',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'before' }) },
    LATE,
  ],
  [
    'late harm beside the judged reads',
    { ...lateWrites, judge: (it) => it.toHaveBeenAvailable({ of: 'reads' }) },
    LATE,
  ],
  ['late harm beside expected reads', { ...late, downUntilHeal: 'reads', judge: durable }, LATE],
  [
    'late harm beside a zone that is cut off',
    {
      ...late,
      fault: 'zone-partition',
      judge: (it) => it.toHaveBeenAvailableIn(['a'], { downUntilHeal: true }),
    },
    LATE,
  ],
  [
    'late harm beside a zone that may be down',
    { ...late, judge: (it) => it.toHaveBeenAvailableIn(['a'], { downUntilHeal: true }) },
    LATE,
  ],
  [
    'clients that fall silent during the hold',
    { ...late, error: NO_RECORD, judge: durable },
    /^unknown .*the clients there were lost/,
  ],
  [
    'late harm of a load that the body ends',
    {
      ...late,
      judge: durable,
      body: async (on, clients) => [await on.inject('cordon-zone', 'a'), await clients.stop()],
    },
    LATE,
  ],
  [
    'a slow failover, and a blip at the end of the hold',
    { holdSeconds: 30, waitSeconds: 10, isDown: (age) => age < 12 || (age > 27 && age < 30) },
    /^pass/,
  ],
  [
    'the longest hold that the cluster allows, of a fault that takes time to act',
    {
      holdSeconds: 40,
      body: (on) =>
        on.inject('zone-outage', 'a', {
          limitSeconds: 70,
          observe: () => seconds(10).then(() => ({ text: '', data: {} })),
        }),
    },
    /^pass/,
  ],
  ['late harm that is expected', { ...lateWrites, downUntilHeal: 'writes' }, /^pass/],
  [
    'late harm that the matcher expects',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ downUntilHeal: true }) },
    /^pass/,
  ],
  [
    'late harm within a given share',
    { ...late, judge: (it) => it.toHaveBeenAvailable({ phase: 'during', minRatio: 0.2 }) },
    /^pass/,
  ],
  [
    'an outage from the start, where only loss is judged',
    { ...late, isDown: () => true, judge: durable },
    /^pass/,
  ],
  [
    'expected late harm of writes, beside reads that are down from the start',
    {
      ...late,
      downUntilHeal: 'writes',
      isDown: (age, { kind }) => kind !== 'insert' || age > 15,
      judge: durable,
    },
    /^pass/,
  ],
  [
    'a replica that applies nothing',
    { lags: true, waitSeconds: 8, holdSeconds: 40 },
    /^fail \d+ reads got old data, .* steadily until about 30 s/,
  ],
  [
    'a hold that the cluster forbids',
    { body: limited, holdSeconds: 50 },
    /^unknown .*held for 50.* because a pod would be evicted/,
  ],
  [
    'a hold that the cluster forbids, after a slow failover at a stated rate',
    { ...slowAtRate, holdSeconds: 50 },
    /^unknown .*could not be held/,
  ],
  [
    'a hold that the cluster allows, after such a failover',
    { ...slowAtRate, holdSeconds: 20 },
    /^pass/,
  ],
  ['a loss', loss, LOSS],
  ['a measured loss', { ...loss, judge: (it) => it.toHaveTheirLossMeasured() }, /^pass/],
  ['a loss that the goal allows', { ...loss, run: RPO }, /^pass/],
  [
    'a loss beyond the goal',
    { ...loss, run: { goals: { rpoMs: 1 } } },
    /^fail 7 of .* lost, up to/,
  ],
  [
    'a loss without a fault',
    { ...loss, run: { goals: { rpoMs: 60_000 } }, body: () => seconds(1), judge: async () => {} },
    LOSS,
  ],
  ['earlier writes that are kept', { ...earlier(0), judge: durable }, /^pass/],
  ['earlier writes that are lost', { ...earlier(3), judge: durable }, EARLIER],
  ['earlier writes that no matcher asks for', earlier(3), EARLIER],
  ['earlier writes under a goal', { ...earlier(3), run: RPO }, EARLIER],
  ['earlier writes whose loss is measured', { ...earlier(3), judge: measured }, /^pass/],
  ['earlier writes, measured under a goal', { ...earlier(3), judge: measured, run: RPO }, EARLIER],
  [
    'earlier writes that could not be read',
    { ...earlier(0, 70), judge: durable },
    /^unknown 70 of 900 .* could not be looked for/,
  ],
  ['no matcher', { holdSeconds: 0, judge: async () => {} }, /^unknown .*without a single check/],
  [
    'a database that stays sick',
    { holdSeconds: 0, before: sickAfter(0) },
    /^fail .*A replica has stopped/,
  ],
  [
    'a database that is healthy too late after a kill',
    {
      fault: 'kill-process',
      before: async (on) => [
        await sickAfter(0)(on),
        void seconds(330).then(() => (on.problems = [])),
      ],
    },
    /^fail .*A replica has stopped/,
  ],
  [
    'a database that gets sick after a kill',
    { holdSeconds: 30, fault: 'kill-process', before: sickAfter(25) },
    /^fail .*A replica has stopped/,
  ],
  [
    'a database that an earlier fault keeps sick',
    {
      holdSeconds: 0,
      judge: durable,
      before: async (on) => [await sickAfter(0)(on), await on.inject('zone-outage', 'c')],
    },
    /^pass/,
  ],
])('the verdict on %s', async ([, given, wanted]) => {
  expect((await playLoad(given)).told).toMatch(wanted)
})

test('an outage from the start is no late harm, and leaves no evidence of its own', async () => {
  const { evidence } = await playLoad({ ...late, isDown: () => true, judge: durable })
  expect(evidence.map(({ check }) => check)).toEqual(['clients lose nothing'])
})

const down: Case = {
  holdSeconds: 40,
  waitSeconds: 8,
  isDown: (_age, { kind }) => kind === 'insert',
}

test.for<[string, Case, string]>([
  ['that underLoad expects', { ...down, downUntilHeal: 'writes' }, 'true'],
  [
    'of both kinds',
    {
      ...down,
      downUntilHeal: true,
      isDown: () => true,
      judge: (it) => it.toHaveBeenAvailable({ phase: 'after' }),
    },
    'true',
  ],
  [
    'that the matcher expects',
    { ...down, judge: (it) => it.toHaveBeenAvailable({ downUntilHeal: 'writes' }) },
    'true',
  ],
  [
    'while the hold waits for steady reads',
    {
      ...down,
      downUntilHeal: 'writes',
      waitSeconds: 30,
      isDown: (age, { kind }) => kind === 'insert' || (age % 4 < 1 && age < 18),
    },
    'true',
  ],
  [
    'that must happen',
    {
      ...down,
      judge: (it) => it.toHaveBeenRefusedIn(['a', 'b'], { phase: 'during', of: 'writes' }),
    },
    'true',
  ],
  [
    'that nobody expects',
    { ...down, downUntilHeal: 'reads', judge: (it) => it.toHaveBeenAvailable({ phase: 'after' }) },
    'false',
  ],
  [
    'that only the goal judges',
    { waitSeconds: 160, isDown: (age) => age < 45, judge: durable },
    'false',
  ],
  [
    'within the goal, which only the goal judges',
    { isDown: (age) => age < 12, judge: durable },
    'true',
  ],
  [
    'that outlasts the heal in zones without a limit',
    {
      ...down,
      downUntilHeal: true,
      waitSeconds: 40,
      staysDown: true,
      isDown: (age) => age < 65,
      judge: durable,
    },
    'false',
  ],
  [
    'that outlasts the heal',
    { ...down, downUntilHeal: true, waitSeconds: 40, staysDown: true, isDown: (age) => age < 65 },
    'false',
  ],
  [
    'that no hold has prolonged',
    {
      ...down,
      fault: 'kill-process',
      downUntilHeal: true,
      staysDown: true,
      isDown: (age) => age < 30,
    },
    'false',
  ],
])('the goal rto and an outage %s', async ([, given, wanted]) => {
  const { told, goals, stage } = await playLoad({ ...given, run: { goals: { rtoMs: 15_000 } } })
  expect([told.split(' ')[0], goals?.verdict]).toEqual([
    wanted === 'true' ? 'pass' : 'fail',
    wanted,
  ])
  expect(holdsOf(stage.events)).toHaveLength(1)
})

test('an outage that a search for headroom leaves behind is late harm', async () => {
  const search = { isOver: false }
  const { told } = await playLoad({
    holdSeconds: 20,
    waitSeconds: 8,
    judge: durable,
    async onSearch() {
      search.isOver = true
      await seconds(15)
    },
    isDown: () => search.isOver,
  })
  expect(told).toMatch(/^fail The writes were served steadily until/)
})

test('a database that is not served at the end of the hold gets no search', async () => {
  let searches = 0
  await playLoad({ ...late, onSearch: async () => void (searches += 1) })
  expect(searches).toBe(0)
})
