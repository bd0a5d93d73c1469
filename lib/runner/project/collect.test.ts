import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { collectScenarios } from './collect.ts'

let root = ''
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'zonefall-collect-'))
  mkdirSync(join(root, 'scenarios/some'), { recursive: true })
})
afterEach(() => rmSync(root, { recursive: true }))

/** Writes a file that declares scenarios. Each file can be imported only once. */
function write(stem: string, names: readonly string[], declared: object = {}): void {
  const declaration = JSON.stringify({ title: 'It holds.', tags: [], ...declared })
  writeFileSync(
    join(root, `scenarios/some/${stem}.scenario.ts`),
    [
      `import { declareScenario } from ${JSON.stringify(join(import.meta.dirname, 'collect.ts'))}`,
      `for (const name of ${JSON.stringify(names)}) declareScenario(name, ${declaration}, {})`,
    ].join('\n'),
  )
}

async function collect(stem: string, declared: object): Promise<string[]> {
  write(stem, ['x'], declared)
  return (await collectScenarios(root)).map(({ id }) => id)
}

test('a scenario of a tier, or with a need, that there is not is refused', async () => {
  await expect(collect('tier', { tier: 'nighty' })).rejects.toThrow('there is no tier nighty')
  rmSync(join(root, 'scenarios/some/tier.scenario.ts'))
  await expect(collect('need', { needs: { capabilities: ['ec3'] } })).rejects.toThrow(
    'there is no capability ec3',
  )
})

test('a scenario whose faults there are is found, one with another is refused', async () => {
  expect(await collect('right', { faults: ['delete-pod'] })).toEqual(['some/right/x'])
  await expect(collect('wrong', { faults: ['delete-pods'] })).rejects.toThrow(
    expect.objectContaining({
      message: expect.stringContaining('wrong.scenario.ts: there is no fault delete-pods.'),
      hint: expect.stringMatching(/^Did you mean delete-pod\? .*delete-pod, kill-process/),
    }),
  )
})

test.for([
  ['upper-case', ['Cordon'], 'a scenario can\'t have the name "Cordon".'],
  ['sentence', ['a pod waits'], 'a scenario can\'t have the name "a pod waits".'],
  ['slash', ['a/b'], 'a scenario can\'t have the name "a/b".'],
  ['long', ['x'.repeat(41)], "a scenario can't have the name"],
  ['double', ['same', 'other', 'same'], 'two scenarios have the name same.'],
] as const)('a name that is wrong or double is refused: %s', async ([stem, names, said]) => {
  write(stem, names)
  await expect(collectScenarios(root)).rejects.toThrow(
    `scenarios/some/${stem}.scenario.ts: ${said}`,
  )
})

test('ids whose histories would share a folder are refused', async () => {
  write('zone', ['batch-lost'])
  write('zone-batch', ['lost'])
  await expect(collectScenarios(root)).rejects.toThrow(
    'the ids some/zone-batch/lost and some/zone/batch-lost differ only by a slash.',
  )
})

test('a scenario without a title is refused', async () => {
  await expect(collect('untitled', { title: '' })).rejects.toThrow('the scenario x has no title.')
})
