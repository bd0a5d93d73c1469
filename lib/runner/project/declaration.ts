import { inspect } from 'node:util'
import { distance } from 'fastest-levenshtein'
import { z } from 'zod'
import { isRecord } from '../../base/std/fields.ts'
import { chooseFrom } from '../../base/std/nearest.ts'
import { CUSTOM_FAULT, type CustomFault } from '../../base/model/custom-fault.ts'
import { DeclarationError } from '../../base/model/errors.ts'
import {
  scenarioNeedsSchema,
  type ScenarioOptions,
  scenarioOptionsSchema,
} from '../../base/model/scenario.ts'
import { CAPABILITIES } from '../../base/model/target.ts'
import { habitError } from '../../base/model/vitest-habits.ts'
import { readCustomFault } from './define-fault.ts'

const declarationSchema = scenarioOptionsSchema.omit({ customFaults: true }).extend({
  title: z.string().exactOptional(),
  skip: z.union([z.boolean(), z.string()]).exactOptional(),
  only: z.boolean().exactOptional(),
  todo: z.boolean().exactOptional(),
  timeout: z
    .union([z.number().nonnegative(), z.literal(Infinity).transform(() => 0)])
    .exactOptional(),
  // The schema of stored runs drops the capabilities that it doesn't know.
  needs: scenarioNeedsSchema
    .extend({ capabilities: z.array(z.enum(CAPABILITIES)).exactOptional() })
    .exactOptional(),
})

/** The fields whose values come from a closed list, and what each value is. */
const WORDS: Readonly<Record<string, string>> = {
  faults: 'fault',
  tier: 'tier',
  capabilities: 'capability',
}

const EXPECTED: Readonly<Record<string, string>> = {
  array: 'a list',
  int: 'a whole number',
  object: 'an object',
  record: 'an object',
}

/** The fields that take values of several types. */
const UNIONS: Readonly<Record<string, string>> = {
  skip: 'true, false or a reason',
  timeout: 'a number of milliseconds',
}

/** vitest's options that would change what a verdict means. */
const REFUSED_FIELDS = ['retry', 'repeats', 'concurrent', 'fails'] as const

export interface Declaration {
  readonly title: string | undefined
  readonly options: ScenarioOptions
  readonly notes: readonly string[]
}

/**
 * Checks a declaration and adds its defaults. Types are erased when a file runs, and not every
 * author runs the compiler. An unknown field is refused only if it looks like a misspelt one,
 * because authors may keep data of their own there.
 *
 * @throws DeclarationError
 */
export function readDeclaration(file: string, name: unknown, declared: unknown): Declaration {
  if (typeof name !== 'string') {
    throw new DeclarationError(`${file}: the name of a scenario must be a string.`)
  }
  const { given, customFaults } = splitFaults(file, withoutUndefined(declared))
  const where = `${file}: in the scenario ${name},`
  const refused = REFUSED_FIELDS.find((field) => isRecord(given) && Boolean(given[field]))
  if (refused) throw habitError(refused, `${where} the field ${refused}`)
  const parsed = declarationSchema.safeParse(given, { reportInput: true })
  if (!parsed.success) throw refusalOf(file, where, parsed.error.issues[0])
  const needs = isRecord(given) ? given['needs'] : undefined
  const ignored = [
    ...unknownFields(where, given, declarationSchema.keyof().options, ''),
    ...unknownFields(where, needs, scenarioNeedsSchema.keyof().options, 'needs.'),
  ]
  const { title, skip, only, todo, ...others } = parsed.data
  if (only && !['', 'false'].includes(process.env['CI'] ?? '')) {
    throw new DeclarationError(
      `${file}: the scenario ${name} is marked with only, which CI refuses.`,
      {
        hint: 'Remove it. To run one scenario, give its id as a filter.',
      },
    )
  }
  const reason = todo ? 'it is still to be written' : skip === true ? 'its file skips it' : skip
  const options = { ...others, ...(reason && { skip: reason }), ...(only && { only }) }
  return {
    title,
    options: customFaults.length === 0 ? options : { ...options, customFaults },
    notes: ignored.map((field) => `${file}: zonefall ignores the field ${field}.`),
  }
}

/** Takes the custom faults out of `faults`, and puts the fault that carries them out in their place. */
function splitFaults(
  file: string,
  declared: unknown,
): { readonly given: unknown; readonly customFaults: readonly CustomFault[] } {
  const faults: unknown = isRecord(declared) ? declared['faults'] : undefined
  if (!isRecord(declared) || !Array.isArray(faults)) return { given: declared, customFaults: [] }
  const names = new Set(faults.map((one: unknown) => (isRecord(one) ? CUSTOM_FAULT : one)))
  return {
    given: { ...declared, faults: [...names] },
    customFaults: faults
      .filter((one) => isRecord(one))
      .map((one) => readCustomFault(one, `${file}: in`)),
  }
}

function refusalOf(file: string, where: string, issue?: z.core.$ZodIssue): DeclarationError {
  const path = z.core.toDotPath(issue?.path ?? []) || 'the declaration'
  const value = inspect(issue?.input, { breakLength: Infinity })
  if (issue?.code === 'invalid_value') {
    const word = WORDS[issue.path.findLast((part) => typeof part === 'string') ?? '']
    const choices = issue.values.map(String).filter((one) => one !== CUSTOM_FAULT)
    return word === undefined
      ? new DeclarationError(`${where} ${path} must be true or absent, but is ${value}.`)
      : new DeclarationError(`${file}: there is no ${word} ${String(issue.input)}.`, {
          hint: `${chooseFrom(String(issue.input), choices)}${word === 'fault' ? ' For a fault of your own, list what defineFault() returns.' : ''}`,
        })
  }
  if (Object.hasOwn(UNIONS, path)) {
    return new DeclarationError(`${where} ${path} must be ${UNIONS[path]}, but is ${value}.`)
  }
  const expected = issue?.code === 'invalid_type' ? issue.expected : 'int'
  return new DeclarationError(
    `${where} ${path} must be ${EXPECTED[expected] ?? `a ${expected}`}, but is ${value}.`,
  )
}

/** @throws DeclarationError for a field that is most likely meant as a known one that is absent */
function unknownFields(
  where: string,
  given: unknown,
  known: readonly string[],
  prefix: string,
): string[] {
  if (!isRecord(given)) return []
  const unknown = Object.keys(given).filter((field) => !known.includes(field))
  for (const field of unknown) {
    const meant = known.find((other) => !(other in given) && isMisspelt(field, other))
    if (meant === undefined) continue
    throw new DeclarationError(`${where} there is no field ${prefix}${field}.`, {
      hint: `Did you mean ${prefix}${meant}?`,
    })
  }
  return unknown.map((field) => prefix + field)
}

function isMisspelt(typed: string, field: string): boolean {
  const [a, b] = [typed.toLowerCase(), field.toLowerCase()]
  const sorted = (word: string): string => word.split('').toSorted().join('')
  return distance(a, b) <= (b.length > 8 ? 3 : 1) || sorted(a) === sorted(b)
}

/** A field whose value is undefined counts as absent, as in the run's `run.json`. */
function withoutUndefined(value: unknown, depth = 2): unknown {
  if (!isRecord(value) || depth === 0) return value
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, item]) => item !== undefined)
      .map(([key, item]) => [key, withoutUndefined(item, depth - 1)]),
  )
}
