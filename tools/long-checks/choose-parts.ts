import { UsageError } from '../check/run-tool.ts'
import { type Part, totalMinutes } from './part.ts'

/** A list of parts that runs on one commit, in as many calls as it takes. */
export interface LongCheck {
  /** The subject of a sentence: `The release check`. */
  readonly title: string
  /** It has a folder of results for each commit. From the project's root. */
  readonly folder: string
  readonly parts: readonly Part[]
  /** More parts, which run only if a filter matches them. */
  readonly onDemand?: readonly Part[]
}

export interface Job {
  /** Counted from 1. */
  readonly index: number
  readonly count: number
}

export interface Choice {
  readonly filters: readonly string[]
  readonly job?: Job
}

/**
 * The check with only the chosen parts. Its title says so, because their pass is not one of the whole.
 *
 * @throws UsageError for a filter that matches no part
 */
export function chooseParts(check: LongCheck, { filters, job }: Choice): LongCheck {
  const known = [...check.parts, ...(check.onDemand ?? [])]
  const wrong = filters.find((filter) => !known.some((part) => matches(part, filter)))
  if (wrong !== undefined) {
    const names = known.map(({ name }) => name).toSorted()
    throw new UsageError(`No part matches ${wrong}. These are all parts:\n${names.join('\n')}`)
  }
  const matched =
    filters.length === 0
      ? check.parts
      : known.filter((part) => filters.some((filter) => matches(part, filter)))
  const limits = [...filters, ...(job ? [`job ${job.index}/${job.count}`] : [])]
  return {
    title: limits.length === 0 ? check.title : `${check.title} (only ${limits.join(', ')})`,
    folder: check.folder,
    parts: job ? dealToJobs(matched, job.count)[job.index - 1]! : matched,
  }
}

/** A filter is a piece of a part's name, or a path or a scenario's id from its command. */
function matches({ name, command }: Part, filter: string): boolean {
  return name.includes(filter) || (filter.includes('/') && command.includes(filter))
}

/** Deals the parts to jobs of about equal length. */
function dealToJobs(parts: readonly Part[], count: number): Part[][] {
  const jobs = Array.from({ length: count }, (): Part[] => [])
  for (const part of parts.toSorted((a, b) => b.minutes - a.minutes)) {
    jobs.toSorted((a, b) => totalMinutes(a) - totalMinutes(b))[0]?.push(part)
  }
  return jobs
}
