import { inspect } from 'node:util'
import { z } from 'zod'
import type { DatabaseDefinition, DatabaseView } from '../../base/model/database-definition.ts'
import { InconclusiveError } from '../../base/model/errors.ts'
import { riskSchema } from '../../base/model/risk.ts'
import type { DatabaseReview } from '../../runner/scenario/zone-test/tested-database.ts'
import type { ServerHealth } from '../sql-zones/server-problems.ts'
import type { LiveView } from './read-view.ts'

type Judge = Pick<DatabaseDefinition, 'title' | 'singleWriter' | 'problems' | 'review'>

const sentences = z.array(z.string()).default([])
const reviewSchema = z.object({
  risks: z.array(riskSchema).default([]),
  answered: z.array(z.string()).default([]),
  conditions: sentences,
  assumes: z.array(z.string()).exactOptional(),
  doubts: sentences,
})

export function primariesOf({ servers }: DatabaseView): string[] {
  return servers.filter(({ isPrimary }) => isPrimary === true).map(({ pod }) => pod)
}

function candidatesOf({ servers }: DatabaseView): string[] {
  return servers
    .filter(
      ({ isPrimary, isArbiter, isNeverPrimary }) => isPrimary || !(isArbiter || isNeverPrimary),
    )
    .map(({ pod }) => pod)
}

export function healthOf(database: Judge, view: LiveView): ServerHealth {
  if (view.silent.length > 0) return { problems: view.silent }
  const primaries = primariesOf(view)
  const isEachAlone =
    database.singleWriter && primaries.length > 1 && primaries.length === view.servers.length
  return {
    problems: viewProblems(database, view),
    independent: isEachAlone ? primaries : undefined,
  }
}

function viewProblems(database: Judge, view: DatabaseView): readonly string[] {
  const members = [...view.servers, ...Object.values(view.helpers).flat()]
  const primaries = database.singleWriter && primariesOf(view)
  const found = members.flatMap(({ pod, problems }) => problems.map((text) => `${pod}: ${text}`))
  if (primaries?.length === 0) found.push('No server says that it is the primary.')
  if (primaries && primaries.length > 1) {
    found.push(`${primaries.join(' and ')} are each a primary.`)
  }
  if (found.length > 0) return found
  return fromDefinition(database, 'problems', sentences, () => database.problems?.(view))
}

/** The definition's review, with the primary and the options. */
export function reviewView(database: Judge, view: DatabaseView): DatabaseReview {
  const review = fromDefinition(
    database,
    'review',
    reviewSchema,
    () => database.review?.(view) ?? {},
  )
  const [primary] = primariesOf(view)
  const options = Object.entries(view.options)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}: ${inspect(value, { breakLength: Infinity })}`)
  const used = `Clients used ${options.join(', ')} (the setting databases.${view.setup}.options).`
  return {
    ...review,
    ...(primary !== undefined && { primary, candidates: candidatesOf(view) }),
    ...(!database.singleWriter && { hasManyWriters: true }),
    conditions: [...(options.length > 0 ? [used] : []), ...review.conditions],
  }
}

/** The result of a user's function goes into the run's records, so it is checked. */
function fromDefinition<T>(
  { title }: Judge,
  method: string,
  schema: z.ZodType<T>,
  call: () => unknown,
): T {
  try {
    return schema.parse(call())
  } catch (cause) {
    throw new InconclusiveError(
      `In the definition of ${title}, ${method}() failed or returned something else than its type says.`,
      { cause },
    )
  }
}
