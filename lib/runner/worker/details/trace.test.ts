import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { runInThisContext } from 'node:vm'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { expect as that } from '../../../../fixtures/expect.ts'
import { QueryError } from '../../../base/model/errors.ts'
import { addSecret } from '../../../base/std/known-secrets.ts'
import { check } from '../assertions/check.ts'
import { outcomeOfError } from '../outcome.ts'
import { runToEnd } from '../stray-calls.ts'
import { captureConsole, ScenarioTrace } from './trace.ts'

const SECRET = String.raw`s3"cr\et'value`
const original = globalThis.console
beforeAll(() => {
  globalThis.console = Object.create(original)
  captureConsole()
  addSecret(SECRET)
})
afterAll(() => {
  globalThis.console = original
})

class Database {
  async query(statement: string) {
    await sleep(1)
    if (statement === 'refused') throw new QueryError('no', '42', undefined)
    if (statement === 'defect') throw new TypeError('a defect of the fixture')
    return Array.from({ length: 3000 }, (_, n) => ({ n }))
  }
}

/** Runs one line of a user's file. */
async function conduct(line: string) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'zonefall (trace) '))
  const filename = join(folder.path, 'own.scenario.ts')
  const code = `async ({ database, expect, check, secret }) => {\n${line}\n}`
  writeFileSync(filename, code)
  const fixtures = { database: new Database(), expect: that, check, secret: SECRET }
  const trace = new ScenarioTrace()
  const thrown = await trace
    .run(() => runToEnd(runInThisContext(code, { filename }), fixtures, () => undefined))
    .then(
      () => undefined,
      (error: unknown) => ({ error }),
    )
  return { ...(thrown && outcomeOfError(thrown.error)), ...trace.details(thrown) }
}

const ROWS = `expect(await database.query('all', [7])).toEqual(Array.from({ length: 3000 }, (_, n) => ({ n: n === 2300 ? -1 : n < 5 ? expect.any(Number) : n })))`

test('a false assertion shows the row that differs, its line and the query', async () => {
  const { diff, ...rest } = await conduct(ROWS)
  expect(diff?.match(/^[-+].*/gm)).toEqual(['-     n: -1', '+     n: 2300'])
  expect(rest).toMatchObject({
    outcome: 'fail',
    source: expect.stringContaining(`> 2 | ${ROWS}`),
    requests: "query('all', [ 7 ]) (own.scenario.ts:2)",
  })
})

test('check() shows the diff of its last try', async () => {
  const { diff } = await conduct(
    "await check('same', () => expect([1]).toEqual([2]), { withinSeconds: 0.3 })",
  )
  expect(diff).toBe('  [\n-   2\n+   1\n  ]')
})

test.for([
  ["throw new Error('lag')", 'ScenarioError', undefined],
  ['database.nothing()', 'ScenarioError', undefined],
  ["JSON.parse('{')", 'ScenarioError', undefined],
  ["await database.query('refused')", 'QueryError', undefined],
  ["await database.query('defect')", 'TypeError', true],
] as const)('%s ends with %s', async ([line, errorClass, foreign]) => {
  const result = await conduct(line)
  expect(result).toMatchObject({
    outcome: 'unknown',
    errorClass,
    source: expect.stringContaining(`> 2 | ${line}`),
  })
  expect(result.foreign).toBe(foreign)
})

test('a scenario that passes keeps only its output', async () => {
  expect(await conduct("await database.query('all'); console.log('%d rows', 3)")).toEqual({
    output: '3 rows',
  })
})

test('no part has a secret', async () => {
  const { diff, requests, output } = await conduct(
    "console.log({ a: secret, password: 's3 other' }); await database.query('all', [secret]); expect([secret]).toEqual([1])",
  )
  for (const text of [diff, requests, output]) {
    expect(text).toContain('[redacted]')
    expect(text).not.toContain('s3')
  }
})
