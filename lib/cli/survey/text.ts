import { type Severity, bySeverity } from '../../base/model/risk.ts'
import {
  type Assessment,
  type Result,
  RESULTS,
  type SurveyedRisk,
} from '../../discovery/survey/assess.ts'
import { cleanLine } from '../../base/std/text.ts'
import { ownFile } from '../../base/std/installation.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { chartAdvice } from '../chart-advice.ts'
import { paragraph, riskText } from '../risk-text.ts'
import { mentionsText } from './gate.ts'
import {
  isOtherWorkload,
  item,
  leftOutText,
  more,
  otherWorkloadsText,
  restText,
  unseenText,
  variablesText,
} from './rest-text.ts'
import { hasSeveralSources, isBroken, type Survey, type SurveyedDatabase } from './survey-result.ts'

/** How much is printed. Notes are the low risks, the variables, and the doubts beside a risk. */
const FULL = { rows: 12, risks: 4, fixes: 1, reasons: 3, names: 3, hasNotes: true, hasAdvice: true }
type Detail = typeof FULL
const BRIEF = { ...FULL, risks: 2, reasons: 2, hasNotes: false, hasAdvice: false }
/** Without `--verbose`, the first of these that fits is printed. */
const DETAILS = [FULL, { ...FULL, hasNotes: false }, BRIEF, { ...BRIEF, fixes: 0 }]
const ALL = { ...FULL, rows: 1e9, risks: 1e9, fixes: 1e9, reasons: 1e9, names: 1e9 }

const IN_WORDS: Readonly<Record<Result, string>> = {
  'at-risk': 'at risk',
  'cant-tell': "can't tell",
  'no-risk-found': 'no risk found',
}

/** Notes that most healthy databases get. They come last. */
const COMMON = new Set(['no-disruption-budget', 'no-min-domains', 'no-other-node'])

/** A survey for a person: a table of databases by zones, the worst first, and then the reasons. */
export function surveyText(
  survey: Survey,
  { verbose = false, failOn }: { readonly verbose?: boolean; readonly failOn?: Severity } = {},
): string {
  // Two databases get 30 lines, of which a gate needs two.
  const count = survey.databases.filter((one) => !isOtherWorkload(one)).length
  const room = Math.min(48, 20 + 4 * Math.max(2, count))
  let lines: string[] = []
  for (const detail of verbose ? [ALL] : DETAILS) {
    lines = linesOf(survey, detail, failOn)
    if (lines.length <= room) break
  }
  return lines.join('\n')
}

function linesOf(survey: Survey, most: Detail, failOn: Severity | undefined): string[] {
  const verbose = most === ALL
  const worstOf = (one: Assessment): Pick<SurveyedRisk, 'severity'> =>
    openRisks(one)[0] ?? { severity: 'low' }
  const all = survey.databases.toSorted(
    (a, b) =>
      RESULTS.indexOf(a.result) - RESULTS.indexOf(b.result) ||
      bySeverity(worstOf(a), worstOf(b)) ||
      Number(a.system === null) - Number(b.system === null) ||
      Number(a.replicas < 2) - Number(b.replicas < 2),
  )
  const databases = all.filter((one) => !isOtherWorkload(one))
  const others = all.filter(isOtherWorkload)
  const explained = verbose ? all.filter((one) => one.notADatabase === undefined) : databases
  const found = explained.flatMap((database) => database.risks.map((risk) => ({ database, risk })))
  const isNote = ({ risk }: Found): boolean =>
    risk.severity === 'low' && failOn !== 'low' && !verbose
  const [notes, risks] = [found.filter(isNote), found.filter((one) => !isNote(one))]
  const reasonsFor = (result: Result): string[] => {
    const some = explained.filter(
      (one) => one.result === result && (result !== 'at-risk' || one.doubt),
    )
    return reasonsText(some, survey, most)
  }
  const optional = [
    section('Also unknown', reasonsFor('at-risk')),
    section('Notes', [...remarksText(databases, 'slowReturn', most, '  '), ...notesText(notes)]),
    section('Variables', variablesText(survey, most.names)),
  ]
  const noted = most.hasNotes ? databases : databases.filter(({ result }) => result !== 'at-risk')
  const rest = verbose ? [] : restText(survey, most.hasNotes ? 0 : notes.length)
  const sections = [
    [...headline({ ...survey, databases }, others), ...remarksText(noted, 'unseenSchema', most)],
    table(databases, survey, most),
    section('Risks', risksText(risks, survey, most)),
    section("Can't tell", reasonsFor('cant-tell')),
    section('No risk found', reasonsFor('no-risk-found')),
    ...(most.hasNotes ? optional : []),
    section('Other workloads', otherWorkloadsText(others, verbose)),
    section('Left out', leftOutText(survey, verbose)),
    [...unseenText(survey), ...proofText(databases, survey, most), ...rest],
  ]
  return sections
    .filter(({ length }) => length > 0)
    .flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]))
}

interface Found {
  readonly database: SurveyedDatabase
  readonly risk: SurveyedRisk
}

function openRisks({ risks }: Assessment): SurveyedRisk[] {
  return risks.filter(({ severity, accepted }) => severity !== 'low' && accepted === undefined)
}

const WHAT_COUNTS =
  'Known servers and the objects of common operators count as databases. A cache needs a volume to count.'

function headline(survey: Survey, others: readonly Assessment[]): string[] {
  const { context, files, namespace, nodesByZone, notListed, isPlanned, databases, leftOut } =
    survey
  const counts = RESULTS.flatMap((result) => {
    const some = databases.filter((one) => one.result === result)
    const accepted = some.filter((one) => result === 'at-risk' && openRisks(one).length === 0)
    const note = accepted.length === 0 ? '' : ` (${accepted.length} accepted)`
    return some.length === 0 ? [] : [`${some.length} ${IN_WORDS[result]}${note}`]
  })
  const unknown = others.filter(({ notADatabase }) => notADatabase === undefined).length
  if (unknown > 0) counts.push(`${unknown} unknown ${unknown === 1 ? 'workload' : 'workloads'}`)
  const source =
    context === null
      ? files.map((file) => (file === '-' ? 'stdin' : file)).join(', ')
      : `Context ${context}`
  const broken = new Set(leftOut.filter(isBroken).map(({ path }) => path)).size
  const sources = new Set(databases.map((one) => one.source)).size
  const within = sources > 1 ? `, in ${sources} sources` : ''
  const unread =
    broken === 0 ? '' : ` ${broken} ${broken === 1 ? 'path' : 'paths'} could not be read.`
  const zones = Object.entries(nodesByZone).map(([zone, nodes]) => `${zone} (${nodes})`)
  const nodes =
    zones.length > 0
      ? ` Nodes: ${zones.join(', ')}.`
      : isPlanned || notListed.includes('nodes')
        ? ''
        : ' No node has the label topology.kubernetes.io/zone.'
  return [
    cleanLine(
      `${source}${namespace === null ? '' : `, namespace ${namespace}`}: ${counts.join(', ') || 'no databases'}${within}.${unread}${nodes}`,
    ),
    ...(isPlanned && counts.length === 0
      ? [
          ...(namespace === null ? [] : ['Leave out --namespace to survey all namespaces.']),
          WHAT_COUNTS,
          ...paragraph(mentionsText(survey.mentions), '').filter(Boolean),
        ]
      : []),
  ]
}

function remarksText(
  databases: readonly Assessment[],
  field: 'unseenSchema' | 'slowReturn',
  most: Detail,
  indent = '',
): string[] {
  return [...Map.groupBy(databases, (one) => one[field])].flatMap(([text, those]) =>
    text === undefined ? [] : paragraph(`${listOf(those, most)}: ${text}`, indent),
  )
}

function table(databases: readonly SurveyedDatabase[], survey: Survey, most: Detail): string[] {
  if (databases.length === 0) return []
  const { nodesByZone, isPlanned } = survey
  const isShared = hasSeveralSources(survey)
  // Overlays that give a database the same result share its row.
  const groups = Map.groupBy(databases, (one) =>
    isShared && most !== ALL
      ? JSON.stringify([
          nameOf(one),
          one.system,
          one.podsByZone,
          one.result,
          one.risks.map(({ id, accepted }) => [id, accepted]),
        ])
      : one,
  )
  const shown = [...groups.values()]
    .slice(0, most.rows)
    .flatMap((same) =>
      same.slice(0, 1).map((one) => ({ ...one, sources: same.map(({ source = '' }) => source) })),
    )
  const zones = [
    ...new Set([nodesByZone, ...shown.map(({ podsByZone }) => podsByZone)].flatMap(Object.keys)),
  ].toSorted()
  const header = ['database', 'system', ...zones, 'result', ...(isShared ? ['source'] : [])]
  const rows = shown.map((one) => {
    const harmful = one.risks.flatMap(({ effect, zones = [] }) => (effect ? zones : []))
    const why = one.result === 'at-risk' ? `: ${openRisks(one)[0]?.id ?? 'accepted'}` : ''
    return [
      nameOf(one),
      one.system ?? 'unknown',
      ...zones.map((zone) => `${one.podsByZone[zone] ?? '-'}${harmful.includes(zone) ? ' !' : ''}`),
      IN_WORDS[one.result] + why,
      ...(isShared ? [firstFew(one.sources, 1)] : []),
    ]
  })
  const cells = [header, ...rows].map((row) => row.map(cleanLine))
  const widths = header.map((_, column) =>
    Math.max(...cells.map((row) => row[column]?.length ?? 0)),
  )
  return [
    ...cells.map((row) =>
      row
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    ),
    ...more(groups.size - shown.length, ''),
    isPlanned
      ? '(pods in each zone at best, on a cluster with 3 zones)'
      : '(pods in each zone; !: losing this zone stops the database or loses writes)',
  ]
}

/** A risk that several databases share, such as that of DNS, is told once. */
function risksText(found: readonly Found[], survey: Survey, most: Detail): string[] {
  const isAccepted = ({ risk }: Found): number => Number(risk.accepted !== undefined)
  // The worst risk of each database comes before the second of any.
  const isLater = ({ database, risk }: Found): number =>
    Number(most !== ALL && risk !== openRisks(database)[0])
  const sorted = found.toSorted(
    (a, b) =>
      isAccepted(a) - isAccepted(b) || isLater(a) - isLater(b) || bySeverity(a.risk, b.risk),
  )
  const groups = [...Map.groupBy(sorted, ({ risk }) => JSON.stringify(risk)).values()]
  const lines = groups.slice(0, most.risks).flatMap((group, index) =>
    group.slice(0, 1).flatMap(({ database, risk }) => {
      const origin = database.origins?.[risk.object]
      const names = placed(
        group.map((one) => one.database),
        survey,
        most,
      )
      return riskText(risk, names + (origin ? ` (${origin})` : ''), index < most.fixes)
    }),
  )
  const fixed = groups
    .slice(0, most.fixes)
    .flat()
    .filter(({ risk }) => risk.accepted === undefined)
  const rechecks = new Set(fixed.flatMap(({ database }) => database.recheck ?? []))
  return [
    ...lines,
    ...more(groups.length - most.risks, '  '),
    ...chartAdvice(most.hasAdvice ? [...rechecks].slice(0, most.names) : []).map(
      (line) => `  ${line}`,
    ),
  ]
}

/** The commands are not wrapped, so that they can be pasted. */
function reasonsText(
  databases: readonly SurveyedDatabase[],
  survey: Survey,
  most: Detail,
): string[] {
  const groups = [
    ...Map.groupBy(databases, (one) => one.render ?? one.doubt ?? one.reason).values(),
  ]
  return [
    ...groups.slice(0, most.reasons).flatMap((those) =>
      those.slice(0, 1).flatMap(({ doubt, reason, render, origin, unapplied }) => {
        const command = render ?? unapplied?.find((one) => one.reason === doubt)?.command
        const text = `${placed(those, survey, most)}${render ? ` (${origin})` : ''}: ${doubt ?? reason}`
        return item(text).concat(command ? `      ${cleanLine(command)}` : [])
      }),
    ),
    ...more(groups.slice(most.reasons).flat().length, '  '),
  ]
}

/** One item for each rule: its reason if it is about one database, or else their names. */
function notesText(found: readonly Found[]): string[] {
  const untold = found.filter(
    ({ database, risk }) => risk.accepted === undefined && risk.reason !== database.doubt,
  )
  return [...Map.groupBy(untold, ({ risk }) => risk.id)]
    .toSorted(([a], [b]) => Number(COMMON.has(a)) - Number(COMMON.has(b)))
    .flatMap(([id, those]) => {
      const [reason, ...others] = new Set(those.map(({ risk }) => risk.reason))
      const databases = those.map(({ database }) => database)
      return item(`${id}: ${others.length === 0 ? reason : listOf(databases, FULL)}`)
    })
}

function proofText(
  databases: readonly SurveyedDatabase[],
  { isPlanned, proofs }: Survey,
  most: Detail,
): string[] {
  if (databases.length === 0) return []
  const commands = [...new Set(databases.flatMap((one) => one.run ?? proofs[nameOf(one)] ?? []))]
  const lacking = databases.filter(({ hasDriver }) => hasDriver === false)
  const driver = `A run of ${listOf(lacking, most)} needs a driver of your own: ${ownFile('docs/guides/add-a-database.md')}`
  const needs = lacking.length > 0 ? [driver] : []
  const [without] = Map.groupBy(
    databases.filter((one) => one.noCommand),
    (one) => one.noCommand,
  )
  if (without)
    needs.push(
      ...paragraph(
        `No command tests what was judged of ${listOf(without[1], most)}. ${without[0]}`,
        '',
      ),
    )
  const copy = databases.findLast((one) => one.copy)?.copy
  if (copy !== undefined)
    needs.unshift(`A copy on the lab is safe for production: ${cleanLine(copy)}`)
  if (commands.length === 0) return ['Only a run proves that a database survives.', ...needs]
  const shown = Math.max(1, most.names - needs.length)
  return [
    `Only a run proves that a database survives${isPlanned ? '' : '. It causes real outages, so not in production'}:`,
    ...commands.slice(0, shown).flatMap((command) => {
      const those = databases.filter(({ run }) => run === command)
      // Unlike a command for a cluster, one for files doesn't name its database.
      const label =
        those.length > 0 && databases.length > 1 ? [`  ${cleanLine(listOf(those, most))}:`] : []
      const indent = label.length > 0 ? '    ' : '  '
      const why = those[0]?.obstacle && (most.hasAdvice ? those[0].obstacle : '--verbose says why.')
      const refusal = why ? `It can't begin yet. ${why}`.split('\n') : []
      return [
        ...label,
        indent + cleanLine(command),
        ...refusal.flatMap((line) => paragraph(line, `${indent}  `)),
      ]
    }),
    ...more(commands.length - shown, '  '),
    ...needs,
  ]
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [title, ...lines]
}

/** Their names, and their sources if those tell the databases apart. */
function placed(databases: readonly SurveyedDatabase[], survey: Survey, most: Detail): string {
  const sources = [...new Set(databases.flatMap(({ source }) => source ?? []))]
  const within = ` in ${firstFew(sources, most === ALL ? Infinity : 1)}`
  return listOf(databases, most) + (hasSeveralSources(survey) ? within : '')
}

function listOf(databases: readonly Assessment[], { names }: Detail): string {
  return firstFew([...new Set(databases.map(nameOf))], names)
}

function nameOf({ namespace, name }: Assessment): string {
  return `${namespace}/${name}`
}
