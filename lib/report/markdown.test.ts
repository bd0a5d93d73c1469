import { expect, test } from 'vitest'
import { toMarkdown } from './markdown.ts'
import { samplePassed, sampleSummary } from './testing/sample.ts'

test('begins with the verdict, then names what did not pass, why, and what to do', () => {
  const text = toMarkdown(sampleSummary)
  expect(text).toMatch(
    /^## ❌ 1 scenario failed\n\n\*\*Did it survive[^]*\n1 passed, 1 failed, 1 unknown, 1 skipped/,
  )
  expect(text.match(/^### .*$/gm)).toEqual([
    '### ❌ cassandra/cordon/pending',
    '### ❓ cassandra/cordon/identity',
  ])
  expect(text).toContain('**What to do next?**\n\n- Look at commitlog\\_sync')
  // Text from pods must not act as markup.
  expect(text).toContain('\\<Milan & more\\> \\]\\]\\>'.replace('&', '\\&'))
  expect(toMarkdown(samplePassed)).not.toContain('###')
})

test.for([
  ['---', '\\---'],
  ['- item', '\\- item'],
  ['+ item', '\\+ item'],
  ['1. first', '1\\. first'],
  ['2) second', '2\\) second'],
] as const)('the title %s stays text', ([title, escaped]) => {
  const results = sampleSummary.results.map((result) => ({ ...result, title }))
  expect(toMarkdown({ ...sampleSummary, results }).split('\n')).toContain(escaped)
})
