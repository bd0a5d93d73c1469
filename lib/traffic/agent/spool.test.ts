import { appendFile, mkdtemp, readdir, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Spool } from './spool.ts'

const CHUNK = { incarnation: 1, startClockNs: 0, records: [] }
const numbersIn = (lines: string) =>
  [...lines.matchAll(/"chunk":(\d+)/g)].map(([, one]) => Number(one))

test('a spool keeps only what the reader lacks, and a new process continues it', async () => {
  const dir = await mkdtemp(join(tmpdir(), 'zonefall-spool-'))
  onTestFinished(() => rm(dir, { recursive: true }))
  // Each file gets two chunks.
  const first = await Spool.open(dir, 100)
  for (let count = 0; count < 5; count += 1) await first.append(CHUNK)
  expect(numbersIn(await first.read(0, 1e6))).toEqual([1, 2])
  expect(numbersIn(await first.read(2, 1))).toEqual([3])
  expect(await readdir(dir)).toEqual(['3', '5'])
  expect(await first.read(0, 1e6)).toBe('')
  await first.close()
  await appendFile(join(dir, '5'), '{"chunk":6,"inc')

  const second = await Spool.open(dir, 100)
  await second.append(CHUNK)
  expect(numbersIn(await second.read(3, 1e6))).toEqual([4])
  expect(numbersIn(await second.read(4, 1e6))).toEqual([5, 6])
  expect([await second.read(6, 1e6), second.last, await readdir(dir)]).toEqual(['', 6, ['5']])
  await second.close()
})
