import { expect, test } from 'vitest'
import { summaryLines } from './terminal-lines.ts'
import { sampleResults, sampleSummary } from './testing/sample.ts'

function shown(verdict: 'false' | 'unknown') {
  const reason = 'The clients were lost.'
  const evidence = [{ check: 'served', verdict, summary: reason, data: { zones: [{ due: 9 }] } }]
  const results = sampleResults
    .filter(({ outcome }) => outcome === 'unknown')
    .map((result) => ({ ...result, reason, evidence }))
  const style = { color: false, columns: undefined }
  return summaryLines({ ...sampleSummary, results }, '.', style).join('\n')
}

test('shows the data of a failed check, and only the reason of an unknown one', () => {
  expect(shown('false')).toContain('zones: [{"due":9}]')
  expect(shown('unknown')).toContain('The clients were lost.')
  expect(shown('unknown')).not.toMatch(/zones: |served:/)
})
