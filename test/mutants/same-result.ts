import type { Mutant } from './find-mutants.ts'

/**
 * The mutants that change no result, so that no test can notice them. Each condition only saves work, or only
 * narrows a type. An entry is a mutant's id without its line.
 */
const SAME_RESULT: readonly string[] = [
  // These save work.
  'lib/runner/scenario/clients/under-load.ts:21 await clients.searchHeadroom() → true',
  'lib/runner/scenario/zone-test/steady-service.ts:34 service[kind].outage.badMs > limitMs → true',
  'lib/verdict/checkers/plainly-kept.ts:9 noted?.found !== found || noted.doneNs > doneNs || (isTelling && !tells(noted)) → true',
  'lib/verdict/checkers/plainly-kept.ts:61 isTelling → true',
  'lib/verdict/checkers/plainly-kept.ts:74 !tells(noted) → true',
  'lib/verdict/checkers/plainly-kept.ts:23 found.length === ids.length → false',
  'lib/verdict/checkers/served-share.ts:53 dueNs < untilNs → true',
  'lib/verdict/checkers/set-elements.ts:7 missedBy → true',
  'lib/verdict/judge/carried.ts:23 kept.length === more.length → false',
  "lib/verdict/judge/carried.ts:9 'count' in one && isIn(one.dueNs, inner) → false",
  'lib/verdict/judge/downtime.ts:7 mayGoOnUntilNs === undefined → false',
  'lib/verdict/judge/downtime.ts:55 isIn(dueNs, ending) → true',
  'lib/verdict/judge/outage.ts:7 !attempts.some(isBad) → false',
  'lib/verdict/judge/outage.ts:7 lone.length === 0 → false',
  "lib/verdict/judge/untaken-share.ts:9 !all.some((one) => one.forZone !== undefined || 'isHit' in one) → false",
  'lib/verdict/trial/trial-history.ts:14 one.stale → true',
  'lib/verdict/trial/trial-history.ts:20 sought.every(({ key }) => read.has(key)) → false',
  // These narrow a type.
  'lib/runner/scenario/faults/server-catch-up.ts:9 this.#lacking → true',
  'lib/runner/worker/conduct.ts:11 source → true',
  "lib/verdict/checkers/availability.ts:53 'error' in one → true",
  'lib/verdict/checkers/carried-load.ts:7 !baseline → false',
  "lib/verdict/checkers/served-share.ts:25 'error' in one → true",
  'lib/verdict/checkers/set-elements.ts:19 insert → true',
  'lib/verdict/checkers/set-elements.ts:12 write → true',
  'lib/verdict/judge/server-use.ts:14 first → true',
  'lib/verdict/scenario/judge-scenario.ts:9 body → true',
  'lib/verdict/scenario/judge-scenario.ts:9 cleanUp → true',
  'lib/verdict/trial/evaluate-service.ts:7 after → true',
  'lib/verdict/trial/evaluate-service.ts:9 !service → false',
]

/**
 * Leaves out the first mutant that fits each entry of this file.
 *
 * @throws Error if an entry fits none
 */
export function withoutSameResult(file: string, mutants: readonly Mutant[]): Mutant[] {
  const listed = SAME_RESULT.filter((entry) => entry.startsWith(`${file}:`)).map((entry) => {
    const found = mutants.find(({ id }) => id.replace(/:\d+/, '') === entry)
    if (!found) throw new Error(`test/mutants/same-result.ts lists a mutant that is gone: ${entry}`)
    return found
  })
  return mutants.filter((mutant) => !listed.includes(mutant))
}
