import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CrashBench } from './crash-bench.ts'
import { TRIED_UNDOS } from './crash-every-kind.ts'
import { OBSERVED } from './crash-hook.ts'

/**
 * One crash for every kind of undo that faults have. `test/crash/main.ts` also crashes
 * the faults between their steps, but takes long.
 */
let bench: CrashBench
let out = ''

beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'zonefall-crash-'))
  bench = await CrashBench.start('crash-ci', out, 2)
})
afterAll(async () => {
  await bench[Symbol.asyncDispose]()
  await rm(out, { recursive: true })
})

test('the supervisor is killed with every kind of undo due, and the first clean-up too: all is as before', async () => {
  const outcome = await bench.run({
    fault: 'every-kind',
    step: OBSERVED,
    recovery: 'cleanup-killed',
  })
  expect(outcome).toMatchObject({ killedAt: { text: OBSERVED }, problems: [] })
  expect([...new Set(outcome.due)].toSorted()).toEqual(TRIED_UNDOS)
})
