import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assert, expect, test } from 'vitest'
import { driverOptions } from '../../traffic/driver/options.ts'
import {
  databaseOf,
  definitionsOption,
  shippedSetups,
} from '../../discovery/recognition/known-databases.ts'
import { loadSettings } from './load-settings.ts'

const KV = `const kv = {
  name: 'kv', title: 'KV', port: 1, driver: new URL('./driver.ts', import.meta.url),
  options({ acks = 1 }) { if (acks < 0) throw new Error('acks is negative'); return { acks } },
}`

async function load(settings: string): Promise<string> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-definitions-'))
  const path = join(folder.path, 'zonefall.config.ts')
  await writeFile(path, `${KV}\nexport default { ${settings} }`)
  await loadSettings({ path, env: {} })
  return path
}

test("a user's database is known with its options, and workers can find it", async () => {
  const path = await load(`definitions: [kv], databases: { orders: { database: 'kv' } }`)
  expect(definitionsOption()).toEqual({ definitionsFile: path })
  const kv = databaseOf('kv')
  assert(kv)
  expect(driverOptions(kv, 'orders')).toEqual({ acks: 1 })
  expect(() => driverOptions(kv, 'orders', { acks: -1 })).toThrow(
    'databases.orders.options: acks is negative.',
  )
  expect(() => driverOptions({ title: 'X' }, 'orders', { acks: 1 })).toThrow('has no options')
})

test('a definition replaces the built-in database of its name, and is no shipped setup', async () => {
  await load(`definitions: [{ ...kv, name: 'mongodb' }]`)
  expect(databaseOf('mongodb')?.title).toBe('KV')
  expect(shippedSetups()).not.toContain('mongodb')
  await load('')
  expect(databaseOf('mongodb')?.title).toBe('MongoDB')
})

test.each([
  ['definitions: [null]', 'definitions.0: '],
  ['definitions: [kv, kv]', 'of the same name'],
  [`definitions: [{ ...kv, name: 'mysql' }]`, 'definitions.0.name: is taken'],
  [`definitions: [{ ...kv, driver: './driver.ts' }]`, 'definitions.0.driver: must be like'],
  ['definitions: [{ ...kv, singleWritter: true }]', 'unknown setting definitions.0.singleWritter'],
  [`databases: { orders: { database: 'kv' } }`, 'unknown database kv'],
  [`databases: { orders: { clientLabels: { a: 'b c' } } }`, 'not the value of a label'],
])('%s is refused', async (settings, message) => {
  await expect(load(settings)).rejects.toThrow(message)
})
