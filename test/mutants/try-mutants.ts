import { appendFileSync, readFileSync } from 'node:fs'
import { afterEach, beforeEach, TestRunner } from 'vitest'

/**
 * A setup file of vitest. After a test has passed, it runs the test again for each mutant that would
 * have changed a value in it, and writes down those that turn it red.
 */

const killedFile = process.env['KILLED_MUTANTS'] ?? ''
const killed = new Set(readFileSync(killedFile, 'utf8').split('\n'))
const touched = new Set<string>()
let active: string | undefined

function mutate(id: string, replacement: boolean | readonly never[], value: unknown): unknown {
  if (id === active) return replacement
  if (typeof replacement === 'boolean') {
    if (active === undefined && value !== replacement) touched.add(id)
    return value
  }
  const items: unknown[] = Array.from(Object(value))
  if (active === undefined && items.length > 0) touched.add(id)
  return items
}
Object.assign(globalThis, { mutate })

beforeEach(() => touched.clear())

afterEach(async ({ task }) => {
  if (task.result?.state !== 'pass') return
  for (const id of [...touched].filter((one) => !killed.has(one))) {
    active = id
    try {
      await TestRunner.getTestFn(task)()
    } catch {
      killed.add(id)
      appendFileSync(killedFile, `${id}\n`)
    }
  }
  active = undefined
})
