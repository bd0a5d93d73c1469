import { isDeepStrictEqual } from 'node:util'
import { PreflightError } from '../../../base/model/errors.ts'
import { firstDifference } from '../../../base/model/run-options.ts'
import type { RunSummary } from '../../../base/model/summary.ts'
import { newRunId } from '../../../base/std/ids.ts'
import { setupsOf } from '../../project/setup-manifests.ts'
import { combine } from './combine.ts'
import { type Part, readParts } from './read-parts.ts'

/** What runs must have in common besides their options, or their verdicts are about different things. */
const COMMON: Readonly<Record<string, (part: Part) => unknown>> = {
  '--target': ({ summary }) => summary.target.kind,
  '--context': ({ summary: { target } }) => target.kind !== 'lab' && target.context,
  '--node-groups': ({ summary }) => summary.target.scope?.nodeGroups.toSorted(),
  'the number of shards': ({ options }) => options.shard?.count,
}

/**
 * One summary of the runs in these folders, with an id of its own. The scenarios of a missing shard
 * are unknown.
 *
 * @throws PreflightError if there is no run, or the runs don't belong together
 */
export async function mergeRuns(dirs: readonly string[]): Promise<RunSummary> {
  const read = (await Promise.all(dirs.map(readParts))).flat()
  const parts = [...new Map(read.map((part) => [part.summary.runId, part])).values()].toSorted(
    (a, b) => a.summary.startedAt.localeCompare(b.summary.startedAt),
  )
  const [first] = parts
  if (!first) {
    throw new PreflightError('There is no run to merge.', {
      hint: "Name the folder with the runs' folders: --out FOLDER",
    })
  }
  for (const [at, one] of parts.entries()) {
    for (const other of parts.slice(at + 1)) {
      const what = differenceOf(one, other)
      if (what !== undefined) throw unrelated(one, other, `differ in ${what}`)
    }
  }
  const absent = missingShards(parts, first.options.shard?.count ?? 0)
  const { machine: _machine, ...facts } = first.summary
  const seed = [...new Set(parts.map(({ summary }) => summary.seed))].join(', ')
  return combine(
    parts,
    { ...facts, runId: newRunId(), seed, logFiles: [] },
    {
      of: parts.flatMap(({ options }) => options.shard?.all ?? []),
      why:
        absent.length === 0
          ? 'none of the runs has it.'
          : `there is no run of shard ${absent.join(' or ')}.`,
    },
  )
}

function differenceOf(one: Part, other: Part): string | undefined {
  const [what] =
    Object.entries(COMMON).find(([, pick]) => !isDeepStrictEqual(pick(one), pick(other))) ?? []
  const shared = setupsOf(one.selected).filter((setup) => setupsOf(other.selected).includes(setup))
  return what ?? firstDifference('merge', [one.options, other.options], shared)
}

/** @throws PreflightError for two runs of one shard: another night's runs could fill a gap */
function missingShards(parts: readonly Part[], count: number): string[] {
  return Array.from({ length: count }, (_, at) => at + 1).flatMap((index) => {
    const [one, other] = parts.filter(
      ({ options }) => options.shard?.index === index && options.resumes === undefined,
    )
    if (one && other) throw unrelated(one, other, `are both shard ${index}/${count}`)
    return one ? [] : `${index}/${count}`
  })
}

function unrelated(one: Part, other: Part, why: string): PreflightError {
  return new PreflightError(`The runs ${one.summary.runId} and ${other.summary.runId} ${why}.`, {
    hint: 'Name the runs that belong together: npx zonefall report --merge RUN RUN…',
  })
}
