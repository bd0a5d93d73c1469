import { globSync } from 'node:fs'
import slowTests from './slow-tests.json' with { type: 'json' }

export const UNIT_TESTS = '{lib,lab,fixtures,test,tools}/**/*.test.ts'

/** The files that `npm run test:unit` leaves out, the slowest first. `list-slow-tests.ts` writes the list. */
export const SLOW_TESTS: readonly string[] = slowTests

export const SETUP_FILES: readonly string[] = [
  'test/fresh-file.ts',
  'test/child-limits.ts',
  'test/databases.ts',
  'test/no-aws.ts',
  'test/no-github.ts',
  'test/seed.ts',
]

export function unitTests(root: string): string[] {
  return globSync(UNIT_TESTS, { cwd: root, exclude: ['**/*.lab.test.ts'] }).toSorted()
}

/** Whether the text of a test asks for a program that npm doesn't install. */
export function asksForTools(text: string): boolean {
  return /\/(needs-tool|install-from-conda|run-go)\.ts'|\bpip install\b/.test(text)
}
