import type { ScenarioResult } from '../../base/model/scenario.ts'
import type { RunSummary } from '../../base/model/summary.ts'
import type { TimelineEvent } from '../../base/model/timeline.ts'
import { ROLES } from '../../base/model/zone-map.ts'
import { faultNumbers } from '../fault-numbers.ts'
import { sampleSummary } from './sample.ts'

/** A made-up run in which a user's scenario cuts the power of a zone with two of three voters. */

const ID = 'mysql/slo/writes'
const { zones } = sampleSummary.target
const [A, B, C] = zones.map(({ nodes }) => nodes[0]?.name)

/** A user's text that would run a script if a page took it for markup. */
export const MARKUP = '"><img id="mine" src=x></pre></details>'

const seen = (atMs: number, kind: string, subject: string, data = {}): TimelineEvent => ({
  atMs,
  source: 'kubernetes',
  kind,
  subject,
  data,
})
const told = (atMs: number, kind: string, data = {}, text = ''): TimelineEvent => ({
  atMs,
  source: 'scenario',
  scenario: ID,
  kind,
  subject: 'zone/us-east-1a',
  text,
  data,
})
const fault = { fault: 'zone-outage' }

export const redTimeline: readonly TimelineEvent[] = [
  ...Object.entries({ 'db-0': A, 'db-1': A, 'db-2': B, router: A, 'zonefall-agent': C }).flatMap(
    ([pod, node]) => [
      seen(1000, 'pod.created', `pod/${pod}`),
      seen(2000, 'pod.ready', `pod/${pod}`, { node }),
    ],
  ),
  told(5000, ROLES, {
    pods: [
      { name: 'db-0', roles: ['primary', 'voter'] },
      { name: 'db-1', roles: ['voter'] },
      { name: 'db-2', roles: ['voter'] },
      { name: 'router', roles: ['proxy'] },
      { name: 'operator', roles: ['operator'], node: C },
    ],
  }),
  told(10_000, 'fault.planned', { ...fault, touches: [`node/${A}`, 'instance/i-1'] }),
  told(10_500, 'fault.injected', fault, `Cut the power of every node: ${A} in us-east-1a.`),
  seen(27_000, 'node.not-ready', `node/${A}`),
  told(28_000, 'fault.observed', fault),
  seen(30_000, 'pod.deleted', 'pod/router'),
  seen(30_100, 'pod.created', 'pod/router-2'),
  told(35_000, 'console', {}, MARKUP),
  told(40_000, 'heal.begin'),
  told(41_000, 'fault.healed', fault),
  told(41_000, 'heal.end'),
]

const clients = zones.map(({ name }) => ({
  zone: name,
  clockUncertaintyMs: 1,
  operations: Array.from({ length: 600 }, (_, at) => ({
    dueMs: at * 100,
    doneMs: at * 100 + 5,
    outcome: at >= 100 && at < 457 ? ('fail' as const) : ('ok' as const),
  })),
}))

const reason =
  'Writes stopped for 35.7 s in us-east-1b and us-east-1c (limit: 10.0 s). That began 0.1 s after the fault.'

export const redResult: ScenarioResult = {
  id: ID,
  file: 'scenarios/mysql/slo.scenario.ts',
  title: `writes go on ${MARKUP}`,
  tags: [],
  outcome: 'fail',
  errorClass: 'AvailabilityError',
  reason,
  hint: `Add a failover. ${MARKUP}`,
  repeat: `npx zonefall run ${ID} -f '${MARKUP}' --seed 4242`,
  evidence: [
    {
      check: 'clients are served during (writes)',
      verdict: 'false',
      summary: reason,
      atMs: 59_000,
      measures: ['us-east-1b', 'us-east-1c'].map((of) => ({
        of,
        what: 'longest time without an answer (writes)',
        phase: 'during',
        value: '35.7 s',
        limit: 'at most 10.0 s',
        holds: false,
      })),
    },
  ],
  numbers: faultNumbers(
    redTimeline,
    { scenario: ID, startedAtMs: 0, endedAtMs: 60_000, zones },
    { zones: clients },
  ),
  startedAtMs: 0,
  durationMs: 60_000,
}

export const redSummary: RunSummary = {
  ...sampleSummary,
  results: [redResult],
  historyFiles: ['history/mysql-slo-writes/us-east-1b.ndjson', 'history/other/us-east-1c.ndjson'],
}
