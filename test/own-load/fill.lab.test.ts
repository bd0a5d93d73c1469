import { expect, test } from 'vitest'
import { mysqlFacts } from '../../lib/databases/mysql/facts.ts'
import { postgresqlFacts } from '../../lib/databases/postgresql/facts.ts'
import { checkFill, fillDatabase } from '../../lib/traffic/agent/remote/fill-database.ts'
import { LocalClients } from './local-clients.ts'
import { startMysql, startPostgresql } from './servers.ts'

const SEARCH = { order: 'o', withinMs: 60_000 }

test.for([
  ['PostgreSQL', () => startPostgresql(), postgresqlFacts],
  ['MySQL', startMysql, mysqlFacts],
] as const)(
  '%s is filled once, and a search finds a lost and a changed row',
  { timeout: 300_000 },
  async ([, start, facts]) => {
    await using server = await start()
    await using clients = new LocalClients(server.access, { name: 'fill', zones: ['a', 'b'] })
    const agents = await clients.prepare(facts)
    await fillDatabase(agents, { seed: 'smaller', blocks: 3 }, () => undefined)
    const progress: number[] = []
    const fill = await fillDatabase(agents, { seed: 'first', blocks: 20 }, (blocks) =>
      progress.push(blocks),
    )
    expect(progress.at(-1)).toBe(20)
    expect(await server.sql('SELECT count(*) FROM zonefall.filled')).toEqual(['20480'])
    expect(await fillDatabase(agents, { seed: 'second', blocks: 20 }, () => undefined)).toEqual(
      fill,
    )
    // A write may be repeated after it has succeeded.
    const again = { step: 'write', seed: 'first', blocks: [2], isRepeated: true } as const
    // oxlint-disable-next-line unicorn/no-array-fill-with-reference-type -- An agent is no array.
    expect(await agents[0]!.fill(again)).toEqual({})
    expect(await checkFill(agents, fill, SEARCH)).toEqual({
      count: 20_480,
      checked: 20_480,
      lost: 0,
    })

    await server.sql(
      "DELETE FROM zonefall.filled WHERE id = 7; UPDATE zonefall.filled SET bytes = 'x' WHERE id = 20479",
    )
    expect(await checkFill(agents, fill, SEARCH)).toMatchObject({ checked: 20_480, lost: 2 })
    expect(await checkFill(agents, fill, { ...SEARCH, withinMs: 0 })).toMatchObject({
      checked: 16_384,
    })
  },
)
