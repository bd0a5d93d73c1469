import { DeclarationError } from './errors.ts'

const ONE_FILE = 'A file is the group: its scenarios share a deployment and its hooks.'
const AROUND = "Use beforeEach() and afterEach() of 'zonefall', or scenario.extend()."

/** The parts of vitest that scenarios don't have, each with what to use instead. */
const INSTEAD = {
  retry:
    'A scenario that fails once is a finding. To wait for a state, use check(). To park a scenario, use skip.',
  repeats: 'To run a scenario several times, use scenario.each([1, 2, 3]) with %s in its name.',
  concurrent:
    'Faults would disturb each other. --parallel runs the files that can share a cluster.',
  fails: 'State what does happen, with not or rejects. To park a scenario, use skip.',
  describe: ONE_FILE,
  test: "Import scenario from 'zonefall'. It has skip, only, todo, each and extend.",
  hook: "Import it from 'zonefall'.",
  aroundEach: AROUND,
  aroundAll: AROUND,
  override: 'Call scenario.extend() again with the same name.',
  soft: "Import expect from 'zonefall'. Its first false assertion ends the scenario.",
} as const

export type Habit = keyof typeof INSTEAD

/** @param what as the user wrote it */
export function habitError(habit: Habit, what: string): DeclarationError {
  return new DeclarationError(`${what} doesn't work in a scenario file.`, { hint: INSTEAD[habit] })
}

/** A function that throws `habitError`, also at the end of a chain such as `.skip.each(…)`. */
export function refusedHabit(habit: Habit, what: string): () => never {
  const refuse = (): never => {
    throw habitError(habit, what)
  }
  const chain: () => never = new Proxy(refuse, {
    get: (target, key) =>
      key in target || typeof key === 'symbol' ? Reflect.get(target, key) : chain,
  })
  return chain
}
