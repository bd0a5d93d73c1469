import { existsSync } from 'node:fs'
import { join, matchesGlob } from 'node:path'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import { shellWord } from '../../base/std/shell-word.ts'
import { callZonefall } from './processes.ts'

export const ONLY_FILES =
  "note: vitest finds only your project's scenario files. For a sample, or for the test of each " +
  'zone without a file, use npx zonefall run FILTER.'

/** Notes on the project's scenarios that these patterns name, but that vitest doesn't get. */
export async function leftOutNotes(root: string, patterns: readonly string[]): Promise<string[]> {
  const { code, stdout } = await callZonefall('list', [], { cwd: root })
  // A broken file elsewhere must not keep the named ones from running.
  if (code !== 0) return [ONLY_FILES]
  const listed: ScenarioInfo[] = JSON.parse(stdout)
  const notes = listed
    .filter(({ isSample, file }) => !isSample && patterns.some((one) => matchesGlob(file, one)))
    .flatMap(({ id, file, options: { eachZone, onlyAsked } }) => {
      if (!existsSync(join(root, file)))
        return note('a test of each zone, because it has no file', id.replace(/\/[^/]+$/, ''))
      return onlyAsked && !eachZone ? note('a scenario that runs only by its id', id) : []
    })
  return [...new Set(notes)]
}

function note(what: string, filter: string): string {
  return `note: vitest leaves out ${what}. To run it: npx zonefall run --target lab ${shellWord(filter)}`
}
