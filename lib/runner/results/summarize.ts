import { join } from 'node:path'
import type { RunSummary } from '../../base/model/summary.ts'
import { RUN_FILES } from '../run/run.ts'
import { decideExit } from '../../verdict/run/exit-code.ts'
import { buildsInUse, substitutesFor } from '../project/substituted-images.ts'
import { filesBelow } from './files-below.ts'
import { startedImages } from './started-images.ts'

/** What a summary says about the run itself. */
export type RunFacts = Pick<
  RunSummary,
  'runId' | 'startedAt' | 'durationMs' | 'machine' | 'target' | 'seed'
> & {
  readonly options: Pick<RunSummary, 'tier' | 'samplesLeftOut'> & {
    readonly sabotage?: string | undefined
  }
}

export type Ending = Pick<
  RunSummary,
  | 'results'
  | 'zoneLoss'
  | 'undoErrors'
  | 'leaks'
  | 'harnessErrors'
  | 'interruptedBy'
  | 'notSeenHealthy'
>

/** Adds the exit code, and the files of the run's folder. */
export async function summarize(
  dir: string,
  { options: { sabotage, tier, samplesLeftOut }, ...facts }: RunFacts,
  ending: Ending,
): Promise<RunSummary> {
  const started = startedImages(dir)
  return {
    ...facts,
    ...(sabotage === undefined ? {} : { sabotage }),
    tier,
    ...(samplesLeftOut === undefined ? {} : { samplesLeftOut }),
    ...ending,
    ...decideExit(ending),
    timelineFile: RUN_FILES.timeline,
    journalFile: RUN_FILES.journal,
    logFiles: await filesBelow(join(dir, RUN_FILES.logs), dir),
    historyFiles: await filesBelow(join(dir, 'history'), dir),
    usedImages: substitutesFor(
      started.map(({ name }) => name),
      buildsInUse(facts.target, started),
    ),
  }
}
