import { appendFileSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { configureGlobal } from 'fast-check'
import { afterEach, beforeEach, TestRunner } from 'vitest'

/**
 * A setup file of vitest. After a test has passed, it runs the test again for each mutant that would
 * have changed a value in it, and writes down those that turn it red.
 */

const killedFile = process.env['KILLED_MUTANTS'] ?? ''
const scope = process.env['MUTANTS_SCOPE']
const mostMs = Number(process.env['MUTANTS_MOST_MS'])
/** A test may fake the clock, and a busy machine slows it. So this counts the processor's time. */
const now = (): number => process.threadCpuUsage().user / 1000
let startMs = 0
const touched = new Set<string>()
let active: string | undefined
/** The conditions that a test has evaluated. No timer can end a loop that never yields, but a count can. */
let steps = 0
let maxSteps = Infinity

function mutate(id: string, replacement: boolean | readonly never[], value: unknown): unknown {
  steps += 1
  if (steps > maxSteps) throw new Error(`This mutant loops for ever: ${active}`)
  if (id === active) return replacement
  if (active !== undefined) return value
  if (typeof replacement === 'boolean') {
    if (value !== replacement) touched.add(id)
    return value
  }
  const items: unknown[] = Array.from(Object(value))
  if (items.length > 0) touched.add(id)
  return items
}
Object.assign(globalThis, { mutate })

function isInScope(id: string, test: string): boolean {
  const [source = ''] = id.split(':')
  if (scope === 'own') return source === test.replace('.test.ts', '.ts')
  return scope !== 'folder' || dirname(source) === dirname(test)
}

// Each mutant meets the same cases, and nobody needs the smallest one that fails.
configureGlobal({ seed: 1, endOnFailure: true })

beforeEach(() => {
  startMs = now()
  touched.clear()
  steps = 0
})

afterEach(async ({ task }) => {
  if (task.result?.state !== 'pass') return
  if (now() - startMs > mostMs) return
  // The other workers write to this file too.
  const killed = new Set(readFileSync(killedFile, 'utf8').split('\n'))
  const repeat = TestRunner.getTestFn(task)
  const noticed: string[] = []
  maxSteps = 100 * steps + 1e6
  for (const id of [...touched].filter(
    (one) => isInScope(one, task.file.name) && !killed.has(one),
  )) {
    active = id
    steps = 0
    try {
      await repeat()
    } catch {
      noticed.push(id)
    }
  }
  active = undefined
  maxSteps = Infinity
  // A test that passes only the first time would seem to notice every mutant.
  if (noticed.length > 0) await repeat()
  for (const id of noticed) appendFileSync(killedFile, `${id}\n`)
})
