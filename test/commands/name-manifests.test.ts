import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { globSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { turn } from '../benches/zone-trials.ts'
import { shippedManifests, UNNAMED } from '../../lib/runner/project/manifests.ts'
import { checkManifests, nameManifests } from '../../lib/runner/plan/check-options.ts'

test("settings under the database's name are not silently ignored for another setup", async () => {
  const path = shippedManifests('patroni')
  const named = (setup: string): Promise<unknown> =>
    nameManifests({ [UNNAMED]: path }, [], { databases: { [setup]: { writesTo: 'pooler' } } })
  await expect(named('postgresql')).rejects.toThrow("databases.postgresql doesn't apply")
  await expect(named('patroni')).resolves.toEqual({ patroni: path })
})

test("settings under the name of the database's other setups get a note", async () => {
  using told = vi.spyOn(console, 'error').mockReturnValue()
  const given = { [UNNAMED]: shippedManifests('mysql-group') }
  const router = { writesTo: 'router' }
  await nameManifests(given, [], { databases: { mysql: router, 'mysql-group': router } })
  expect(told).not.toHaveBeenCalled()
  await nameManifests(given, [], { databases: { 'mysql-group': router } })
  expect(told).toHaveBeenCalledWith(expect.stringContaining("databases.mysql-group doesn't apply"))
})

test('a PostgreSQL without an operator or Patroni is postgresql, but not for the scenarios of CloudNativePG', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-plain-'))
  const path = join(folder.path, 'db.yaml')
  const texts = globSync(join(shippedManifests('patroni'), '*.yaml')).map((file) =>
    readFile(file, 'utf8'),
  )
  await writeFile(
    path,
    (await Promise.all(texts)).join('\n---\n').replaceAll(/ghcr.io\/zalando\/\S+/g, 'postgres:17'),
  )
  const named = await nameManifests({ [UNNAMED]: path })
  expect(named).toEqual({ postgresql: path })

  const eachZone = { ...turn('outage-1'), id: 'postgresql/each-zone/outage-1' }
  const needs = { capabilities: ['cloudnative-pg'] } as const
  const drain = {
    ...eachZone,
    id: 'postgresql/drain/zone',
    options: { ...eachZone.options, needs },
  }
  await expect(checkManifests(named, [eachZone])).resolves.toEqual(named)
  await expect(checkManifests(named, [drain])).rejects.toThrow(
    'postgresql/drain/zone needs a Cluster',
  )
})
