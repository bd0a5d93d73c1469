import { expect, test } from 'vitest'
import { toHtml } from './html.ts'
import { toJunitXml } from './junit.ts'
import { summaryLines } from './terminal-lines.ts'
import { sampleSummary } from './testing/sample.ts'

test("the terminal, the page and JUnit show a failure's details as text", () => {
  const details = {
    diff: '- <diff>',
    source: '> 3 | <source>',
    requests: '<requests>',
    output: '<output>',
  }
  const failed = sampleSummary.results.find(({ outcome }) => outcome === 'fail')
  if (!failed) throw new Error('the sample has no failure')
  const result = { ...failed, details }
  const summary = { ...sampleSummary, results: [result] }
  for (const [part, text] of Object.entries(details)) {
    expect(summaryLines(summary, '.', { color: false, columns: 80 })).toContain(`      ${text}`)
    expect(toHtml(summary, [])).toContain(`&lt;${part}&gt;`)
    expect(toJunitXml(summary)).toContain(`&lt;${part}&gt;`)
  }
})
