import { expect, test } from 'vitest'
import { NO_LOAD_FACTS } from '../../base/model/rate.ts'
import { evaluateApplication } from './evaluate-application.ts'
import type { Problem } from './findings.ts'
import { during, factsOf, judge } from './testing/small-trial.ts'

const { verdict: DATABASE } = judge()
/** The writes of zone b fail in the last 20 s of the dark. That is within the limit on downtime. */
const FACTS = factsOf({
  readsMayLag: false,
  plan: { limitMs: 150_000 },
  change: during('write', 80, 100, { outcome: 'fail' }, 'b'),
})

test.for<[string, boolean, Problem['kind'], boolean]>([
  ['was down for too long, so that the trial healed early', false, 'over-limit', false],
  ['failed only after the heal', true, 'over-limit', true],
  ['did not carry its own load', false, 'load-not-carried', true],
])(
  "whether an application's load is judged if the database %s",
  ([, wasServedInDark, kind, isJudged]) => {
    const application = {
      requests: { url: 'http://shop', read: 'GET /', write: 'PUT /' },
      pods: [],
      operations: FACTS.history.records,
      load: NO_LOAD_FACTS,
    }
    const service = { ...DATABASE.service, wrong: [{ kind, text: '' }] }
    const found = evaluateApplication(application, FACTS, { ...DATABASE, wasServedInDark, service })
    expect(found.service.wrong.map((one) => one.kind)).toEqual(isJudged ? ['load-not-carried'] : [])
  },
)
