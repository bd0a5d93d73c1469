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
import { item, leftOutText, more, variablesText } from './left-out-text.ts'
import { hasSeveralSources, isBroken, type Survey, type SurveyedDatabase } from './survey-result.ts'
import { allSystems } from '../../discovery/topology/catalog.ts'
import { isOtherWorkload, otherWorkloadsText } from './other-workloads-text.ts'

/** What fits on a screen. `--verbose` prints all. */
const MOST = { rows: 12, risks: 4, fixes: 1, reasons: 3, charts: 5, names: 3 }
type Limits = typeof MOST
const ALL: Limits = {
  rows: Infinity,
  risks: Infinity,
  fixes: Infinity,
  reasons: Infinity,
  charts: Infinity,
  names: Infinity,
}

const IN_WORDS: Readonly<Record<Result, string>> = {
  'at-risk': 'at risk',
  'cant-tell': "can't tell",
  'no-risk-found': 'no risk found',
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

/** Notes that most healthy databases get. They come last. */
const COMMON = new Set(['no-disruption-budget', 'no-min-domains', 'no-other-node'])

/** A survey for a person: a table of databases by zones, the worst first, and then the reasons. */
export function surveyText(
  survey: Survey,
  { verbose = false, failOn }: { readonly verbose?: boolean; readonly failOn?: Severity } = {},
): string {
  const most = verbose ? ALL : MOST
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
  return [
    [
      ...headline({ ...survey, databases }, others),
      ...remarksText(databases, 'unseenSchema', most),
    ],
    table(databases, survey, most),
    remarksText(databases, 'slowReturn', most),
    section(
      'Risks',
      risksText(
        found.filter((one) => !isNote(one)),
        survey,
        most,
      ),
    ),
    section(
      "Can't tell",
      reasonsText(
        explained.filter((one) => !one.render && one.doubt !== null),
        most,
      ).concat(unrenderedText(databases, most)),
    ),
    section(
      'No risk found',
      reasonsText(
        databases.filter(({ result }) => result === 'no-risk-found'),
        most,
      ),
    ),
    section('Notes', notesText(found.filter(isNote))),
    section('Other workloads', otherWorkloadsText(others, verbose)),
    section('Variables', variablesText(survey, verbose)),
    section('Left out', leftOutText(survey, verbose)),
    [
      ...unseenText(survey),
      ...(verbose || all.every(({ risks }) => risks.length === 0)
        ? []
        : ['--verbose prints every risk with its fix.']),
      ...proofText(databases, survey, most),
    ],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')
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

function headline(
  { context, files, namespace, nodesByZone, notListed, isPlanned, databases, leftOut }: Survey,
  others: readonly Assessment[],
): string[] {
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
    ...(isPlanned && counts.length === 0 ? [WHAT_COUNTS] : []),
  ]
}

function remarksText(
  databases: readonly Assessment[],
  field: 'unseenSchema' | 'slowReturn',
  most: Limits,
): string[] {
  return [...Map.groupBy(databases, (one) => one[field])].flatMap(([text, those]) =>
    text === undefined ? [] : paragraph(`${listOf(those, most)}: ${text}`, ''),
  )
}

function table(databases: readonly SurveyedDatabase[], survey: Survey, most: Limits): string[] {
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
function risksText(found: readonly Found[], survey: Survey, most: Limits): string[] {
  const isShared = hasSeveralSources(survey)
  const isAccepted = ({ risk }: Found): number => Number(risk.accepted !== undefined)
  const sorted = found.toSorted(
    (a, b) => isAccepted(a) - isAccepted(b) || bySeverity(a.risk, b.risk),
  )
  const groups = [...Map.groupBy(sorted, ({ risk }) => JSON.stringify(risk)).values()]
  const lines = groups.slice(0, most.risks).flatMap((group, index) =>
    group.slice(0, 1).flatMap(({ database, risk }) => {
      const origin = database.origins?.[risk.object]
      const sources = [...new Set(group.flatMap((one) => one.database.source ?? []))]
      const within = isShared ? ` in ${firstFew(sources, most === ALL ? Infinity : 1)}` : ''
      return riskText(
        risk,
        listOf(
          group.map(({ database }) => database),
          most,
        ) +
          within +
          (origin ? ` (${origin})` : ''),
        index < most.fixes,
      )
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
    ...chartAdvice([...rechecks].slice(0, most.charts)).map((line) => `  ${line}`),
  ]
}

function reasonsText(databases: readonly Assessment[], most: Limits): string[] {
  const groups = [...Map.groupBy(databases, ({ doubt, reason }) => doubt ?? reason)]
  return [
    ...groups.slice(0, most.reasons).flatMap(([reason, those]) => {
      const command = those[0]?.unapplied?.find((one) => one.reason === reason)?.command
      return item(`${listOf(those, most)}: ${reason}`).concat(
        command ? `      ${cleanLine(command)}` : [],
      )
    }),
    ...more(groups.slice(most.reasons).flatMap(([, those]) => those).length, '  '),
  ]
}

/** The commands are not wrapped, so that they can be pasted. */
function unrenderedText(databases: readonly SurveyedDatabase[], most: Limits): string[] {
  const groups = [
    ...Map.groupBy(
      databases.filter(({ render }) => render),
      ({ render }) => render,
    ),
  ]
  return [
    ...groups
      .slice(0, most.charts)
      .flatMap(([render = '', those]) => [
        ...item(`${listOf(those, most)} (${those[0]?.origin}): ${those[0]?.reason}`),
        `      ${cleanLine(render)}`,
      ]),
    ...more(groups.length - most.charts, '  '),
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
      return item(
        `${id}: ${
          others.length === 0
            ? reason
            : listOf(
                those.map(({ database }) => database),
                MOST,
              )
        }`,
      )
    })
}

function unseenText({ notRead }: Survey): string[] {
  if (notRead.length === 0) return []
  return paragraph(
    `Not seen, for lack of permissions: ${notRead.map((kind) => `${kind} (${unseenWithout(kind)})`).join(', ')}.`,
    '',
  )
}

function proofText(
  databases: readonly SurveyedDatabase[],
  { isPlanned, proofs }: Survey,
  most: Limits,
): string[] {
  if (databases.length === 0) return []
  // A run tells most where the objects show nothing, and these come last in the table.
  const commands = [
    ...new Set(databases.toReversed().flatMap((one) => one.run ?? proofs[nameOf(one)] ?? [])),
  ]
  const lacking = databases.filter(({ hasDriver }) => hasDriver === false)
  const driver = `A run of ${listOf(lacking, most)} needs a driver of your own: ${ownFile('docs/guides/add-a-database.md')}`
  const needs = lacking.length > 0 ? [driver] : []
  const [without] = Map.groupBy(
    databases.filter((one) => one.noCommand),
    (one) => one.noCommand,
  )
  if (without)
    needs.push(
      cleanLine(`No command tests what was judged of ${listOf(without[1], most)}. ${without[0]}`),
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
      const obstacle = those[0]?.obstacle
      const refusal = obstacle
        ? `It can't begin yet. ${obstacle}`
            .split('\n')
            .flatMap((line) => paragraph(line, `${indent}  `))
        : []
      return [...label, indent + cleanLine(command), ...refusal]
    }),
    ...more(commands.length - shown, '  '),
    ...needs,
  ]
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [title, ...lines]
}

function listOf(databases: readonly Assessment[], { names }: Limits): string {
  return firstFew([...new Set(databases.map(nameOf))], names)
}

function nameOf({ namespace, name }: Assessment): string {
  return `${namespace}/${name}`
}
