import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { affectedBy, SavedFiles } from './saved-files.ts'

test('a save during a run is kept, and chooses its own scenarios, or all for a helper', async ({
  signal,
}) => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'zonefall-watch-'))
  const chosen = [{ file: 'scenarios/a.scenario.ts' }, { file: 'scenarios/b.scenario.ts' }] as const
  mkdirSync(join(root.path, 'scenarios'))
  for (const { file } of chosen) writeFileSync(join(root.path, file), '1')
  const files = new SavedFiles(root.path)
  writeFileSync(join(root.path, chosen[1].file), '22')
  writeFileSync(join(root.path, `${chosen[1].file}~`), '1')
  expect(affectedBy(await files.next(signal), chosen)).toEqual([chosen[1]])
  writeFileSync(join(root.path, 'scenarios/schema.sql'), '1')
  expect(affectedBy(await files.next(signal), chosen)).toEqual(chosen)
  expect(await files.next(AbortSignal.abort())).toEqual([])
})
