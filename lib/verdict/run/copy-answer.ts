import { type CopyFacts, NOT_JOINED } from '../../base/model/copy.ts'
import { NO_REPLICATION } from '../../base/model/no-replication.ts'
import type { ZoneTest } from '../../base/model/zone-trial.ts'
import type { ZoneLossAnswer } from '../../base/model/summary.ts'

/** No object shows what the servers have learned since their start, whatever the database is. */
const NEWLY_STARTED = "the original's servers are in the same state as newly started ones"

/** What an answer calls a database. It follows "your". */
export function nameOfCopy(title: string, copy: CopyFacts | undefined): string {
  return copy ? `copy of the ${title} ${copy.database}` : title
}

/**
 * Limits an answer to what a copy can show about its original.
 *
 * @param results those of the copy's scenarios
 */
export function answerAboutCopy(
  answer: ZoneLossAnswer,
  name: string,
  copy: CopyFacts | undefined,
  results: readonly { readonly zoneTest?: Pick<ZoneTest, 'assumes'> }[] = [],
): ZoneLossAnswer {
  if (!copy) return answer
  const { onlyZone, ...rest } = answer
  const lacks = `The copy was made from the objects in context ${copy.context}. It lacks what only the servers hold: data, schema, keyspaces, topics, and settings that were changed at run time.`
  const conditions = [lacks, ...copy.differences, ...(answer.conditions ?? [])]
  const hasPassed = answer.survives === true || onlyZone !== undefined
  const isUnjoined = answer.causes?.some(({ id }) => id === NO_REPLICATION.id)
  const doubts = isUnjoined ? [NOT_JOINED] : hasPassed ? copy.doubts : []
  const assumed = new Set([
    NEWLY_STARTED,
    ...copy.assumes,
    ...results.flatMap(({ zoneTest }) => zoneTest?.assumes ?? []),
  ])
  const limit = `This assumes that ${[...assumed].join(', and that ')}.`
  if (doubts.length > 0) {
    const headline = `Your ${name} can't show whether the original survives the loss of a zone. ${limit}`
    return { ...rest, survives: null, headline, text: [headline, ...doubts].join(' '), conditions }
  }
  if (answer.headline === undefined)
    return { ...answer, text: `${answer.text} ${limit}`, conditions }
  const headline = `${answer.headline} ${limit}`
  return {
    ...answer,
    headline,
    text: headline + answer.text.slice(answer.headline.length),
    conditions,
  }
}
