import { expect, test } from 'vitest'
import type { Risk, Severity } from '../../base/model/risk.ts'
import { joinRisks } from './findings.ts'

const report = (reason: string, severity: Severity): Risk => ({
  id: 'r',
  severity,
  reason,
  fix: '',
})

test.for<[Severity, Severity, string[], string[]]>([
  ['medium', 'high', [], ['servers', 'objects']],
  ['low', 'medium', [], ['servers', 'objects']],
  ['high', 'high', [], ['servers']],
  ['high', 'medium', [], ['servers']],
  ['medium', 'high', ['r'], ['servers']],
])('the servers say %s, the objects %s, and %j is settled', ([own, other, answered, kept]) => {
  const joined = joinRisks({ risks: [report('servers', own)], answered }, [
    report('objects', other),
  ])
  expect(joined.map(({ reason }) => reason)).toEqual(kept)
})
