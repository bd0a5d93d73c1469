import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { allDatabases } from '../discovery/recognition/known-databases.ts'
import { applyHooks, loadHooks } from './hooks.ts'
import { valkeyFacts } from './valkey/facts.ts'

async function withHooks(source: string): Promise<ReturnType<typeof applyHooks>> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-hooks-'))
  const path = join(folder.path, 'hooks.ts')
  await writeFile(path, source)
  return applyHooks(valkeyFacts, await loadHooks({ title: 'KV', hooks: pathToFileURL(path) }))
}

test('a hook replaces one step, and the definition gives the others', async () => {
  const { database, trial } = await withHooks(
    'export default { trial: (defaults) => ({ ...defaults, isSharded: true }) }',
  )
  expect(trial.isSharded).toBe(true)
  expect(trial).toHaveProperty('prepareClients')
  expect(database.peerPorts).toEqual([6379, 26_379])
})

test.each([
  ['export default { trail: () => ({}) }', 'only the functions deployment and trial'],
  ['export default { trial: {} }', 'only the functions deployment and trial'],
  ['export const trial = () => ({})', 'The default export of'],
  [
    'export default { trial: (steps) => ({ ...steps, setle() {} }) }',
    'setle, which zonefall never',
  ],
  ['export default { trial: (steps) => ({ ...steps, risksLeftBehind() {} }) }', 'never calls'],
  ['throw new Error("broken")', "can't be imported"],
])('the module `%s` is refused', async (source, message) => {
  await expect(withHooks(source)).rejects.toThrow(message)
})

test('the definitions of the built-in databases lead to their own members', async () => {
  const ports = allDatabases().map(async (facts) => {
    const { database } = applyHooks(facts, await loadHooks(facts))
    return [facts.name, database.peerPorts]
  })
  expect(Object.fromEntries(await Promise.all(ports))).toMatchObject({
    cassandra: [7000, 7001],
    mysql: [3306, 33_061, 4567],
  })
})
