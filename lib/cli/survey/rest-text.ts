/** The text for what is no database: other workloads, variables, and what was not read. */
import { firstFew, listOf } from '../../base/std/list-of.ts'
import { cleanLine } from '../../base/std/text.ts'
import { NOT_A_DATABASE } from '../../discovery/survey/unknown-workloads.ts'
import { allSystems } from '../../discovery/topology/catalog.ts'
import { paragraph } from '../risk-text.ts'
import { failingRisks } from './reports.ts'
import { isBroken, type Survey, type SurveyedDatabase } from './survey-result.ts'

/** One that a driver can test is listed as a database. */
export function isOtherWorkload({ isUnknown, hasDriver, notADatabase }: SurveyedDatabase): boolean {
  return notADatabase !== undefined || (isUnknown === true && !hasDriver)
}

/** The workloads in which no known server runs. Only `--verbose` names those that are no databases. */
export function otherWorkloadsText(all: readonly SurveyedDatabase[], verbose: boolean): string[] {
  const names = (some: readonly SurveyedDatabase[]): string =>
    firstFew([...new Set(some.map(nameWithRisk))], verbose ? Infinity : 3)
  const open = all.filter(({ notADatabase }) => notADatabase === undefined)
  const excluded = all.filter((one) => verbose && !open.includes(one))
  const text = `These may be databases, so their risks fail a gate: ${names(open)}. To exclude one, annotate it with ${NOT_A_DATABASE}: REASON`
  return [
    ...(excluded.length > 0 ? item(`Not databases: ${names(excluded)}.`) : []),
    ...(open.length > 0 ? item(text) : []),
  ]
}

function nameWithRisk(workload: SurveyedDatabase): string {
  const [worst] = failingRisks(workload, 'medium')
  return `${workload.namespace}/${workload.name}${worst ? ` (${worst.id})` : ''}`
}

/** Without `--verbose`, only the first broken file, because that stops a gate. */
export function leftOutText({ leftOut }: Survey, verbose: boolean): string[] {
  const broken = leftOut.filter(isBroken)
  const shown = verbose ? [...new Set([...broken, ...leftOut])] : broken.slice(0, 1)
  return shown.flatMap(({ reason, hint }) =>
    item(reason).concat(hint ? `    → ${cleanLine(hint)}` : []),
  )
}

/** The variables in databases for which the repository has no value. */
export function variablesText({ variables }: Survey, most: number): string[] {
  const groups = Map.groupBy(variables, ({ name, assumed }) =>
    assumed === null
      ? `\${${name}} has no value`
      : `\${${name}} is assumed to be ${assumed || 'empty'}, its default`,
  )
  return [...groups]
    .slice(0, most)
    .flatMap(([text, those]) =>
      item(`${text} (${firstFew([...new Set(those.map(({ origin }) => origin))], most)})`),
    )
    .concat(more(groups.size - most, '  '))
}

/** One line that counts what only `--verbose` prints. */
export function restText({ databases, leftOut, notices }: Survey, hiddenNotes: number): string[] {
  const counts = [
    [hiddenNotes + notices.length, 'note', 'notes'],
    [databases.filter((one) => one.notADatabase).length, 'other workload', 'other workloads'],
    [
      leftOut.length - Number(leftOut.some(isBroken)),
      'part that was left out',
      'parts that were left out',
    ],
  ] as const
  const parts = [
    ...(databases.some(({ risks, notADatabase }) => risks.length > 0 && !notADatabase)
      ? ['every fix']
      : []),
    ...counts.flatMap(([count, one, many]) =>
      count > 0 ? `${count} ${count === 1 ? one : many}` : [],
    ),
  ]
  return parts.length === 0 ? [] : [`--verbose also prints ${listOf(parts)}.`]
}

/** What is unknown without an optional right. */
const UNSEEN: Readonly<Record<string, string>> = {
  services: 'addresses that lead to one pod',
  configmaps: 'replication settings',
  'deployments.apps': 'accepted risks',
  'pods of other namespaces': 'operators and DNS',
}

function unseenWithout(right: string): string | undefined {
  const modes = allSystems().flatMap((system) => system.modes ?? [])
  return (
    UNSEEN[right] ?? modes.find(({ resource }) => resource?.rbacName === right)?.resource?.shows
  )
}

export function unseenText({ notRead }: Survey): string[] {
  if (notRead.length === 0) return []
  return paragraph(
    `Not seen, for lack of permissions: ${notRead.map((kind) => `${kind} (${unseenWithout(kind)})`).join(', ')}.`,
    '',
  )
}

export function item(text: string): string[] {
  return paragraph(text, '  ').map((line, index) => (index === 0 ? line : `  ${line}`))
}

export function more(count: number, indent: string): string[] {
  return count > 0 ? [`${indent}… and ${count} more (--verbose)`] : []
}
