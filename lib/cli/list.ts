import type { Command } from 'commander'
import { collectScenarios, fileStem } from '../runner/project/collect.ts'
import { chooseAsked } from '../runner/plan/choose-scenarios.ts'
import type { FilterFlags } from '../runner/plan/read-filters.ts'
import { matchesOf } from '../runner/project/filters.ts'
import { tellOnce } from '../runner/project/notices.ts'
import { firstTurns, turnOf } from '../runner/project/zone-turns.ts'
import { type ScenarioInfo, type ScenarioNeeds } from '../base/model/scenario.ts'
import type { TargetOptions } from '../runner/project/choose-target.ts'
import type { Judged } from '../runner/plan/runs-where.ts'
import { prefer } from '../base/std/prefer.ts'
import { PreflightError } from '../base/model/errors.ts'
import { lacksFlag } from '../runner/plan/read-filters.ts'
import { trialFlags } from '../base/model/trial-kinds.ts'

interface ListFlags
  extends Partial<TargetOptions>, Pick<FilterFlags, 'tier' | 'tags' | 'samples' | 'title'> {
  readonly json?: boolean
  readonly markdown?: boolean
  readonly suites?: boolean
  readonly config?: string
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
  const all = await collectScenarios(undefined, filters)
  const isBare = filters.length === 0 && (flags.tier ?? flags.tags ?? flags.title) === undefined
  const selected = isBare ? everything(all, flags) : chosen(all, filters, flags)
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
  if (flags.json) return console.log(JSON.stringify(judged, null, 2))
  const rows = firstTurns(judged, 1).filter((info) => !lacksFlag(info, flags))
  const shown = isBare ? prefer(rows, ({ isSample }) => !isSample) : rows
  console.log(table(shown))
  if (shown.length < rows.length) {
    const samples = rows.length - shown.length
    console.log(`\nzonefall also has ${samples} samples: npx zonefall list --samples`)
  }
}

function ownFirst(scenarios: readonly ScenarioInfo[]): ScenarioInfo[] {
  return scenarios.toSorted((a, b) => Number(a.isSample ?? false) - Number(b.isSample ?? false))
}

function everything(all: readonly ScenarioInfo[], flags: ListFlags): readonly ScenarioInfo[] {
  return flags.samples ? prefer(all, ({ isSample }) => isSample === true) : ownFirst(all)
}

/** What a run would choose with these filters, tier and tags. The samples come last. */
function chosen(
  all: readonly ScenarioInfo[],
  filters: readonly string[],
  flags: ListFlags,
): readonly ScenarioInfo[] {
  const everyTrial = trialFlags(() => true)
  const { selected, notes, existing } = chooseAsked(all, {
    tier: 'full',
    ...flags,
    ...everyTrial,
    filters,
  })
  const others = (existing === undefined ? filters : [])
    .flatMap((filter) => matchesOf(all, filter))
    .filter((info) => info.options.onlyAsked && !selected.includes(info))
    .filter((info) => selected.some(({ isSample }) => isSample === info.isSample))
    .map(({ id, file, options }) => (options.eachZone ? fileStem(file) : id))
  for (const note of notes) tellOnce(note)
  if (others.length > 0)
    tellOnce(`These match too, but run only by these names: ${[...new Set(others)].join(', ')}.`)
  return ownFirst(selected)
}

async function listSuites(
  filters: readonly string[],
  flags: ListFlags,
  isForLab: boolean,
): Promise<void> {
  if (filters.length > 0) throw new PreflightError('--suites takes no filter.')
  const known = await collectScenarios()
  // The preflight checks are slow to load.
  await (await import('./print-suites.ts')).printSuites(known, flags, isForLab)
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
  let last = ''
  for (const info of scenarios) {
    const heading = info.isSample ? `${info.file} (a sample of zonefall)` : info.file
    if (heading !== last) lines.push(`${lines.length > 0 ? '\n' : ''}${heading}`)
    last = heading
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
    if (info.options.skip !== undefined) lines.push(`    skipped: ${info.options.skip}`)
    else if (info.lacks !== undefined) {
      lines.push(
        info.lacks.length === 0 ? '    runs' : `    skipped: needs ${info.lacks.join(' and ')}`,
      )
    }
  }
  const judged = scenarios.filter(({ lacks }) => lacks !== undefined)
  if (judged.length > 0) {
    const run = judged.filter(
      ({ lacks = [], options }) => lacks.length === 0 && !options.skip,
    ).length
    lines.push('', `${run} of ${judged.length} run there.`)
  }
  return lines.join('\n')
}
