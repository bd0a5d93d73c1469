import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

interface Choices {
  /** All scenarios that existed. */
  readonly ids: string
  readonly choices: Readonly<Record<string, string>>
}

const FOLDER = join(import.meta.dirname, 'choices')

test('a command chooses what it chose in the last release', { timeout: 240_000 }, () => {
  const script = join(import.meta.dirname, 'choices.ts')
  const today: Choices = JSON.parse(execFileSync(process.execPath, [script], { encoding: 'utf8' }))
  const files = readdirSync(FOLDER)
  expect(files).not.toEqual([])
  for (const file of files) {
    const released: Choices = JSON.parse(readFileSync(join(FOLDER, file), 'utf8'))
    const ids = new Set(released.ids.split(' '))
    // New samples may join a tier, and a refusal may change its words.
    const known = (choice = 'missing'): string[] =>
      choice.startsWith('refused')
        ? ['refused']
        : choice
            .split(' ')
            .filter((id) => ids.has(id))
            .toSorted()
    for (const [command, choice] of Object.entries(released.choices)) {
      expect(known(today.choices[command]), `${file}: ${command}`).toEqual(known(choice))
    }
  }
})
