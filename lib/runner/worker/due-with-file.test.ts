import { expect, test } from 'vitest'
import { dueWithFile } from './due-with-file.ts'

const deployment = { scenario: 'db/adopt', scope: 'file' } as const
const legacyRing = { scenario: 'db/adopt/by-name', scope: 'file' } as const
const fault = { scenario: 'db/adopt/by-name', scope: 'scenario' } as const
const ofOthers = [
  { scenario: 'db/adopt-twice', scope: 'file' },
  { scenario: 'run', scope: 'file' },
] as const

test.for([
  ['nothing', [deployment, legacyRing, fault]],
  ['deployment', [legacyRing, fault]],
  ['all', [fault]],
] as const)('a file ends, and keeps %s', ([kept, due]) => {
  const pending = [...ofOthers, deployment, legacyRing, fault]
  expect(dueWithFile(pending, 'scenarios/db/adopt.scenario.ts', kept)).toEqual(due)
})
