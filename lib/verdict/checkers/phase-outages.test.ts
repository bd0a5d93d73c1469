import { expect, test } from 'vitest'
import { outagesIn, withOutages } from './phase-outages.ts'
import { record } from './testing/records.ts'

const during = (from: number, until: number) => ({
  name: 'during',
  fromNs: from * 1e9,
  untilNs: until * 1e9,
})

test('phases that touch have one outage, and a load without reads has none of reads', () => {
  const refused = Array.from({ length: 20 }, (_, second) =>
    record({ kind: 'insert', sentNs: second * 1e9, doneNs: second * 1e9, outcome: 'fail' }),
  )
  expect(outagesIn(refused, [during(0, 4), during(4, 8), during(10, 13)])).toMatchObject([
    { of: 'writes', badMs: 8000 },
    { of: 'writes', badMs: 3000 },
  ])
})

test.for([
  [8000, 'true', ['writes', 'reads']],
  [7999, 'false', ['writes']],
] as const)(
  'with a limit of %i ms, the verdict is %s, and names %j',
  ([limitMs, verdict, named]) => {
    const evidence = { zones: [], measures: [], details: [] }
    const outages = [
      { ...during(0, 10), of: 'writes', badMs: 8000 },
      { ...during(0, 10), of: 'reads', badMs: 1000 },
    ]
    const judgement = withOutages({ verdict: 'true', summary: '', evidence }, outages, limitMs)
    expect([judgement.verdict, judgement.summary.match(/writes|reads/g)]).toEqual([verdict, named])
  },
)
