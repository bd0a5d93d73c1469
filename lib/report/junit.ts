import type { Evidence, ScenarioResult } from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { numbersLine } from './fault-numbers.ts'
import { openingOf } from './opening.ts'
import { otherRunOf, triesText } from './parts.ts'
import { formatValue } from '../base/std/text.ts'
import { element, textElement } from './xml.ts'
import { detailSections } from './details.ts'

/**
 * The run as `junit.xml`: one `<testsuite>` per scenario file, in the order of the run. A failed
 * scenario is a `<failure>`, an unknown verdict an `<error>`, a skipped scenario a `<skipped>` with
 * its reason. Errors outside of scenarios (leftovers, a failed undo, an error of the harness
 * itself, an interruption) are in a suite of their own, so that such a run is never green.
 *
 * The whole file is valid for Jenkins' schema (junit-10.xsd), and each suite for Surefire's
 * (surefire-test-report.xsd). It uses only elements and attributes that both allow.
 *
 * @param namesFiles adds `file` to each suite, which Surefire's schema forbids. Without it, GitHub's
 * actions guess the file from `classname`, and annotate another one.
 */
export function toJunitXml(summary: RunSummary, { namesFiles = false } = {}): string {
  const toCase = (result: ScenarioResult): Case => scenarioCase(result, summary)
  const suites = [...Map.groupBy(summary.results, (result) => result.file)].map(([file, results]) =>
    suiteXml(summary, file, results.map(toCase), startOf(summary, results), namesFiles),
  )
  const runCases = runProblems(summary)
  if (runCases.length > 0) {
    suites.push(suiteXml(summary, 'zonefall run', runCases, new Date(summary.startedAt)))
  }
  const all = [...summary.results.map(toCase), ...runCases]
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    element(
      'testsuites',
      {
        name: `zonefall ${summary.runId}`,
        time: seconds(summary.durationMs),
        tests: String(all.length),
        failures: String(count(all, 'failure')),
        errors: String(count(all, 'error')),
      },
      suites,
    ),
    '',
  ].join('\n')
}

/** One `<testcase>`, before it is written. */
interface Case {
  readonly name: string
  readonly classname: string
  readonly durationMs: number
  readonly problem?: {
    readonly tag: 'failure' | 'error' | 'skipped'
    readonly type?: string
    readonly message: string
    readonly text: string
  }
  readonly output: string
}

function scenarioCase(result: ScenarioResult, summary: RunSummary): Case {
  const problem = scenarioProblem(result, summary)
  return {
    name: result.title,
    // Dots make packages in Jenkins: cassandra.cordon
    classname: result.id.split('/').slice(0, -1).join('.') || result.id,
    durationMs: result.durationMs,
    ...(problem === undefined ? {} : { problem }),
    output: [
      `scenario: ${result.id}`,
      `tags: ${result.tags.join(', ')}`,
      ...triesText(summary, result.id),
      ...(result.numbers ?? []).map(numbersLine),
      ...(result.untestedRisks ?? []).map(
        ({ id, reason }) => `This pass has not tested the high risk ${id}. ${reason}`,
      ),
      ...evidenceLines(result),
      ...(result.details?.output === undefined ? [] : ['console:', result.details.output]),
    ].join('\n'),
  }
}

// oxlint-disable-next-line typescript/consistent-return -- `undefined` is one of the answers
function scenarioProblem(result: ScenarioResult, summary: RunSummary): Case['problem'] {
  const { headline, more, figures, advice, repeat } = openingOf(result, summary)
  const reason = `${headline} ${more}`.trim()
  const limits = figures.rows.map(
    ([of, what, value, limit]) => `${of}: ${what}: ${value} (limit: ${limit})`,
  )
  const details = detailSections(result)
    .filter(({ part }) => part !== 'output')
    .map(({ title, text }) => `${title}:\n${text}`)
  const text = [
    reason,
    limits.join('\n'),
    ...advice,
    repeat && `To repeat it: ${repeat}`,
    ...details,
    result.stack,
  ]
    .filter(Boolean)
    .join('\n\n')
  switch (result.outcome) {
    case 'fail':
      return {
        tag: 'failure',
        type: result.errorClass ?? 'CheckFailedError',
        message: reason,
        text,
      }
    case 'unknown':
      return { tag: 'error', type: result.errorClass ?? 'InconclusiveError', message: reason, text }
    case 'skipped':
      return { tag: 'skipped', message: result.reason ?? reason, text: '' }
    case 'pass':
      return undefined
  }
}

function evidenceLines(result: ScenarioResult): string[] {
  return result.evidence.flatMap((evidence: Evidence) => [
    `[${evidence.verdict}] ${evidence.check}: ${evidence.summary}`,
    ...Object.entries(evidence.data ?? {}).map(
      ([name, value]) => `    ${name}: ${formatValue(value, 4_000)}`,
    ),
  ])
}

function runProblems(summary: RunSummary): Case[] {
  const cases: Case[] = []
  const add = (name: string, type: string, sentences: readonly string[]): void => {
    const [first] = sentences
    if (first === undefined) return
    const more = sentences.length > 1 ? ` (and ${sentences.length - 1} more)` : ''
    cases.push({
      name,
      classname: 'zonefall.run',
      durationMs: 0,
      problem: { tag: 'error', type, message: first + more, text: sentences.join('\n') },
      output: '',
    })
  }
  add('nothing is left behind', 'LeftoverError', summary.leaks)
  add('every change is undone', 'CleanupError', summary.undoErrors)
  add('the harness works', 'HarnessError', summary.harnessErrors)
  if (summary.interruptedBy !== undefined) {
    add('the run comes to its end', 'InterruptedError', [
      `the run was interrupted by ${summary.interruptedBy}: ${summary.verdictText}`,
    ])
  }
  const explained =
    cases.length > 0 || summary.results.some((r) => r.outcome !== 'pass' && r.outcome !== 'skipped')
  if (summary.exitCode !== 0 && !explained) {
    add('the run has a verdict', 'InconclusiveError', [summary.verdictText])
  }
  return cases
}

function suiteXml(
  summary: RunSummary,
  name: string,
  cases: readonly Case[],
  start: Date,
  isFile = false,
): string {
  const { target } = summary
  const properties = {
    'run.id': summary.runId,
    'run.seed': summary.seed,
    'run.tier': summary.tier,
    'run.verdict': summary.verdictText,
    'target.kind': target.kind,
    'target.context': target.context,
    'target.kubernetes': target.kubernetesVersion,
    'target.zones': target.zones.map((zone) => zone.name).join(', '),
    ...Object.fromEntries(
      (summary.usedImages ?? summary.substitutedImages ?? []).map((image) => [
        `image ${image.name}`,
        image.standsBehind,
      ]),
    ),
    ...Object.fromEntries(target.differences.map((text, i) => [`difference ${i + 1}`, text])),
  }
  return element(
    'testsuite',
    {
      name,
      ...(isFile && { file: name }),
      tests: String(cases.length),
      failures: String(count(cases, 'failure')),
      errors: String(count(cases, 'error')),
      skipped: String(count(cases, 'skipped')),
      time: seconds(cases.reduce((sum, one) => sum + one.durationMs, 0)),
      timestamp: start.toISOString(),
    },
    [
      element(
        'properties',
        {},
        Object.entries(properties).map(([key, value]) =>
          element('property', { name: key, value }, []),
        ),
      ),
      ...cases.map(caseXml),
    ],
  )
}

function caseXml(one: Case): string {
  const { problem } = one
  const children: string[] = []
  if (problem !== undefined) {
    const type: Record<string, string> = problem.type === undefined ? {} : { type: problem.type }
    children.push(textElement(problem.tag, { message: problem.message, ...type }, problem.text))
  }
  if (one.output !== '') children.push(textElement('system-out', {}, one.output))
  return element(
    'testcase',
    { name: one.name, classname: one.classname, time: seconds(one.durationMs) },
    children,
  )
}

function count(cases: readonly Case[], tag: 'failure' | 'error' | 'skipped'): number {
  return cases.filter((one) => one.problem?.tag === tag).length
}

function startOf(summary: RunSummary, results: readonly ScenarioResult[]): Date {
  const starts = results.map(
    ({ id, startedAtMs }) =>
      Date.parse((otherRunOf(summary, id) ?? summary).startedAt) + startedAtMs,
  )
  return new Date(Math.min(...starts))
}

/** Seconds with three digits: both schemas read no exponents and no thousands separators. */
function seconds(ms: number): string {
  return (Math.max(0, Number.isFinite(ms) ? ms : 0) / 1000).toFixed(3)
}
