import { PreflightError } from '../../base/model/errors.ts'
import type { TargetOptions } from '../project/choose-target.ts'
import { tellOnce } from '../project/notices.ts'
import { judgeScenarios } from './runs-where.ts'
import type { Suite } from './suites.ts'

/** The suites of a night on one cluster. */
export interface SuitesOnCluster {
  readonly kept: readonly Suite[]
  /** A sentence for each suite that is left out. */
  readonly leftOut: readonly string[]
}

/**
 * Leaves out the suites of which a run on this cluster would skip every scenario.
 *
 * @param required tags of `--require`. A suite that has one stays, and its run ends as unknown
 */
export async function suitesOnCluster(
  suites: readonly Suite[],
  required: readonly string[],
  options: Partial<TargetOptions>,
): Promise<SuitesOnCluster> {
  const kept: Suite[] = []
  const leftOut: string[] = []
  for (const suite of suites) {
    const tags = suite.scenarios.flatMap((info) => info.options.tags)
    const isRequired = required.some((tag) => tags.includes(tag))
    const lack = isRequired ? undefined : await whatStopsAll(suite, options)
    if (lack === undefined) kept.push(suite)
    else {
      leftOut.push(
        `The suite "${suite.name}" is left out, because none of its scenarios can run on this cluster. They need ${lack}.`,
      )
    }
  }
  return { kept, leftOut }
}

/** What the scenarios lack, as the end of "need …". Undefined if one of them may run. */
async function whatStopsAll(
  { name, scenarios }: Suite,
  options: Partial<TargetOptions>,
): Promise<string | undefined> {
  const { namespace } = options.settings ?? {}
  try {
    const judged = await judgeScenarios(scenarios, { ...options, ...(namespace && { namespace }) })
    if (judged.some(({ lacks = [] }) => lacks.length === 0)) return undefined
    return [...new Set(judged.flatMap(({ lacks = [] }) => lacks))].join(' and ')
  } catch (error) {
    if (!(error instanceof PreflightError)) throw error
    // The suite's own run is refused for the same reason. That must not stop the other suites.
    tellOnce(`zonefall can't tell whether the suite "${name}" can run: ${error.message}`)
    return undefined
  }
}
