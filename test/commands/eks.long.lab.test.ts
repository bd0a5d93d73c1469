import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { readJournal } from '../../lib/runner/run/journal.ts'
import { RUN_FILES } from '../../lib/runner/run/run.ts'
import { type EksBench, startEksBench } from '../benches/eks-bench.ts'
import { runDemo } from '../benches/run-demo.ts'

/** A lab that is used as an EKS cluster, with the rights of manifests/access/. */
let bench: EksBench

beforeAll(async () => {
  bench = await startEksBench('eks-long')
  await bench.zonefall('init', '--context', bench.context)
  await bench.apply('zonefall-consent.yaml')
})
afterEach(() => void vi.unstubAllEnvs())
afterAll(() => bench[Symbol.asyncDispose]())

test('the node that replaces a terminated one is in scope, and is broken next', async () => {
  for (const [name, value] of Object.entries(bench.env)) vi.stubEnv(name, value)
  const { dir, summary } = await runDemo(bench, 'replacement')
  expect(summary).toMatchObject({
    exitCode: 0,
    results: [{ outcome: 'pass' }],
    leaks: [],
    undoErrors: [],
  })
  const hit = readJournal(join(dir, RUN_FILES.journal)).flatMap((entry) =>
    entry.step === 'intent' && entry.undo.kind === 'start-instances' ? entry.undo.instances : [],
  )
  // Preflight has never seen this node: its group has launched it since.
  const atFirst = summary.target.zones.flatMap(({ nodes }) => nodes.map(({ name }) => name))
  expect(hit).toHaveLength(1)
  expect(atFirst).not.toContain(hit[0]?.node)
})
