import type { Command } from 'commander'
import { collectScenarios } from '../runner/project/collect.ts'
import { selectScenarios } from '../runner/project/select.ts'
import { firstTurns, turnOf } from '../runner/project/zone-turns.ts'
import { withClaim } from '../base/model/aliases.ts'
import {
  type ScenarioInfo,
  type ScenarioNeeds,
  type Tier,
  isSecondFailureTrial,
  isSickZoneTrial,
} from '../base/model/scenario.ts'
import type { TargetOptions } from '../runner/project/choose-target.ts'
import type { Judged } from '../runner/plan/runs-where.ts'
import { labSuitesOf, suitesOf } from '../runner/plan/suites.ts'
import { PreflightError } from '../base/model/errors.ts'
import { projectRoot } from '../runner/project/root.ts'
import { scenarioFiles } from '../runner/project/scenario-files.ts'

interface ListFlags extends Partial<TargetOptions> {
  readonly tier?: Tier
  readonly tags?: string[]
  readonly json?: boolean
  readonly markdown?: boolean
  readonly suites?: boolean
  readonly require?: string[]
}

/** Carries out `zonefall list`. */
export async function listScenarios(
  filters: string[],
  flags: ListFlags,
  command: Command,
): Promise<void> {
  const isForLab = flags.target === 'lab' && command.getOptionValueSource('target') === 'cli'
  if (flags.suites) return listSuites(filters, flags, isForLab)
  if (flags.require) throw new PreflightError('list takes --require only with --suites.')
  const selected = selectScenarios(await collectScenarios(), {
    filters,
    tier: flags.tier ?? 'full',
    tags: flags.tags ?? [],
  })
  if (flags.markdown) {
    const { scenarioPage } = await import('./scenario-page.ts')
    process.stdout.write(scenarioPage(selected))
    return
  }
  // The preflight checks are slow to load.
  const judged =
    (flags.target ?? flags.context) === undefined
      ? selected
      : await (await import('../runner/plan/runs-where.ts')).judgeScenarios(selected, flags)
  console.log(
    flags.json
      ? JSON.stringify(judged.map(withClaim), null, 2)
      : table(
          firstTurns(judged, 1).filter(
            (info) => !isSickZoneTrial(info) && !isSecondFailureTrial(info),
          ),
        ),
  )
}

async function listSuites(
  filters: readonly string[],
  flags: ListFlags,
  isForLab: boolean,
): Promise<void> {
  if (filters.length > 0) throw new PreflightError('--suites takes no filter.')
  const ownFiles = scenarioFiles([projectRoot()])
  const known = await collectScenarios()
  const suites = (isForLab ? labSuitesOf : suitesOf)(known, ownFiles, flags.settings ?? {})
  // The preflight checks are slow to load.
  await (await import('./print-suites.ts')).printSuites(known, suites, flags)
}

/** The needs of a scenario, in words. */
export function needsInWords({ zones, nodesPerZone, capabilities = [] }: ScenarioNeeds): string {
  return [
    ...(zones === undefined ? [] : [`${zones} zones`]),
    ...(nodesPerZone === undefined ? [] : [`${nodesPerZone} nodes in each zone`]),
    ...capabilities,
  ].join(', ')
}

function table(scenarios: readonly (ScenarioInfo & Partial<Judged>)[]): string {
  const lines: string[] = []
  let file = ''
  for (const info of scenarios) {
    if (info.file !== file) lines.push(`${lines.length > 0 ? '\n' : ''}${info.file}`)
    file = info.file
    const { tier = 'nightly', tags, needs = {}, typicalSeconds } = info.options
    const needed = needsInWords(needs)
    const facts = [
      `tier ${tier}`,
      `tags ${tags.join(', ') || 'none'}`,
      ...(needed === '' ? [] : [`needs ${needed}`]),
      ...(typicalSeconds === undefined ? [] : [`about ${typicalSeconds} s`]),
    ]
    const more = turnOf(info) === 1 ? ', and one more for each further zone' : ''
    lines.push(`  ${info.id}${more}`, `    ${info.title}`, `    ${facts.join(' · ')}`)
    if (info.lacks !== undefined) {
      lines.push(
        info.lacks.length === 0 ? '    runs' : `    skipped: needs ${info.lacks.join(' and ')}`,
      )
    }
  }
  const judged = scenarios.filter(({ lacks }) => lacks !== undefined)
  if (judged.length > 0) {
    const run = judged.filter(({ lacks = [] }) => lacks.length === 0).length
    lines.push('', `${run} of ${judged.length} run there.`)
  }
  return lines.join('\n')
}
