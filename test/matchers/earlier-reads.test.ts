import { setTimeout as delay } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { MigrationCheck } from '../../fixtures/cassandra/migration/migration-check.ts'
import type { Evidence } from '../../lib/base/model/scenario.ts'
import { type Bench, problemsOf } from './frame.ts'
import { mysqlWorld } from './mysql-servers.ts'

/** Lets a matcher judge its subject a minute after the subject was made, and returns the evidence. */
async function aMinuteLater(matcher: string, prepare: (bench: Bench) => Promise<() => unknown>) {
  const seen: (Evidence & { ageSeconds: number })[] = []
  const run = async (bench: Bench) => {
    const evidence = (item: Evidence) => {
      const ageMs = bench.timeline.nowMs() - (item.lookedAtMs ?? Number.NaN)
      seen.push({ ...item, ageSeconds: Math.round(ageMs / 1000) })
      bench.control.evidence(item)
    }
    const check = await prepare({ ...bench, control: { evidence } })
    await delay(60_000)
    await check()
  }
  expect(await problemsOf(matcher, ['true', /./, run])).toEqual([])
  return seen
}

test('a watch that has ended says when it looked last', async () => {
  const seen = await aMinuteLater('ProtectionExpectations.toHaveHeldUntil', async (bench) => {
    const { mysql, primary } = await mysqlWorld(bench)
    const protection = await mysql.watchProtection(await mysql.pod(0))
    primary.semisync['yes_tx'] = 5
    await delay(5000)
    const stoodStillAtMs = performance.now()
    await protection.stop()
    return () => bench.expect(protection).toHaveHeldUntil({ stoodStillAtMs })
  })
  expect(seen).toMatchObject([{ ageSeconds: 60, isAboutThePast: true }])
})

test('a write that was left open says when it ended', async () => {
  const seen = await aMinuteLater('MySqlExpectations.toHaveLeftOpen', async (bench) => {
    const world = await mysqlWorld(bench)
    const { mysql, primary } = world
    world.clientError = 'ERROR 2013 (HY000): Lost connection to MySQL server during query'
    primary.semisync['wait_sessions'] = 1
    // The stand-in has no journal for the change of the server's time limit.
    mysql.context.change = async () => undefined
    const write = await mysql.beginToWrite('open', await mysql.pod(0))
    return () => bench.expect(mysql).toHaveLeftOpen(write)
  })
  expect(seen).toMatchObject([{ ageSeconds: 60, isAboutThePast: true }])
})

test('the findings about a migration say when they were made, and a later fault spoils them', async () => {
  const seen = await aMinuteLater('MigrationCheckExpectations.toFindNothing', async (bench) => {
    const check = new MigrationCheck((await mysqlWorld(bench)).mysql.context, [], 3)
    return () => bench.expect(check).toFindNothing()
  })
  expect(seen).toMatchObject([{ ageSeconds: 60 }])
  expect(seen[0]).not.toHaveProperty('isAboutThePast')
})
