import type { Downtime } from '../base/model/fault-numbers.ts'
import type { Headroom } from '../base/model/headroom.ts'
import { formatDuration } from '../base/std/text.ts'
import { catchUpSentences } from '../base/wording/catch-up-text.ts'
import { headroomSentences } from '../base/wording/headroom-text.ts'
import { downtimeText, inApplication } from '../base/wording/outage-text.ts'
import { worstCatchUp } from '../verdict/checkers/catch-up.ts'
import type { ClientFigures, MeasuredFault } from './measured-faults.ts'
import { gapLines, type Line, MOST_NAMED, notMeasured } from './overview-line.ts'

const KINDS = ['writes', 'reads'] as const
const LEADS = [
  [undefined, ''],
  ['second failure', 'With a second failure: '],
  ['zonal shift', 'In a zonal shift: '],
  ['sick zone', 'In a sick zone: '],
] as const

/** How long it was down: the worst of each kind of fault, for the database and for the application. */
export function downtimeLines(faults: readonly MeasuredFault[]): Line[] {
  const known = faults.filter(({ database }) => database.writes ?? database.reads)
  if (known.length === 0) return [notMeasured()]
  const lines = LEADS.flatMap(([kind, lead]): Line[] => {
    const own = known.filter((fault) => fault.kind === kind)
    if (own.length === 0) return []
    const applications = own.flatMap(({ application }) => application ?? [])
    const sentences = [
      ...serviceSentences(own.map(({ database }) => database)),
      ...(applications.length > 0 ? serviceSentences(applications).map(inApplication) : []),
      ...(own.some(({ hasNoLimit }) => hasNoLimit) ? ['Only the goal rto limits that.'] : []),
    ]
    return [{ text: lead + sentences.join(' ') }]
  })
  // A kind that no fault has measured is named in the sentences.
  const seen = KINDS.filter((kind) => known.some(({ database }) => database[kind]))
  return [
    ...lines,
    ...gapLines(faults.filter(({ database }) => seen.some((kind) => !database[kind]))),
  ]
}

function serviceSentences(all: readonly ClientFigures[]): string[] {
  const [writes = '', reads = ''] = KINDS.map((kind) => wereDown(all.map((one) => one[kind])))
  const afterHeal = KINDS.flatMap((kind) => {
    const own = all.map((one) => one.afterHeal?.[kind]).filter((one) => one?.badMs)
    return own.length === 0 ? [] : `${kind} ${wereDown(own)}`
  })
  return [
    writes === reads ? `Writes and reads ${writes}.` : `Writes ${writes}, and reads ${reads}.`,
    ...(afterHeal.length > 0 ? [`After the heal, ${afterHeal.join(', and ')}.`] : []),
  ]
}

/** `were down for up to 32 s` */
function wereDown(each: readonly (Downtime | undefined)[]): string {
  const known = each.filter((one) => one !== undefined)
  if (known.length === 0) return 'were not measured'
  const badMs = Math.max(...known.map((one) => one.badMs))
  const recovered = known.every((one) => one.recovered)
  if (badMs === 0) return recovered ? 'had no downtime' : 'were not steady'
  const upTo = recovered && known.length > 1 ? 'up to ' : ''
  return `were down for ${upTo}${downtimeText({ badMs, recovered })}`
}

/** The searches of these faults, the one with the least room first. */
export function searchesOf(faults: readonly MeasuredFault[]): Headroom[] {
  const factor = ({ carriedPerSecond = 0, statedRate }: Headroom): number =>
    carriedPerSecond / statedRate
  return faults.flatMap(({ headroom }) => headroom ?? []).toSorted((a, b) => factor(a) - factor(b))
}

/** How much two zones can carry. */
export function headroomLines(faults: readonly MeasuredFault[]): Line[] {
  const searches = searchesOf(faults).slice(0, MOST_NAMED)
  if (searches.length === 0) return [notMeasured('This was not measured. --headroom measures it.')]
  return searches.map((headroom) => {
    const text = headroomSentences(headroom).join(' ')
    return headroom.carriedPerSecond === undefined ? notMeasured(text) : { text }
  })
}

/** When it was safe again. Pods that are back don't prove that their servers have the writes. */
export function safeAgainLines(faults: readonly MeasuredFault[]): Line[] {
  const unhealthy = faults.flatMap(({ name, notRejoined }): Line[] =>
    notRejoined === undefined
      ? []
      : [{ mark: 'unknown', text: `${name}: It was not healthy again after the heal.` }],
  )
  const all = faults.flatMap(({ catchUp }) => catchUp ?? [])
  const slowest = worstCatchUp(all)
  if (!slowest) return [...unhealthy, notMeasured(`This was not measured.${podsBackText(faults)}`)]
  const { name } = faults.find(({ catchUp }) => catchUp === slowest) ?? {}
  const where = all.length > 1 ? ` That was the worst case (${name}).` : ''
  const text = catchUpSentences(slowest).join(' ') + where
  return [
    ...unhealthy,
    slowest.state === 'unknown' ? notMeasured(text) : { text },
    ...gapLines(faults.filter(({ catchUp, isReturnKnown }) => !catchUp && !isReturnKnown)),
  ]
}

function podsBackText(faults: readonly MeasuredFault[]): string {
  const times = faults.flatMap(({ backAfterMs }) => backAfterMs ?? [])
  if (times.length === 0 || times.length < faults.length) return ''
  return ` The pods were back within ${formatDuration(Math.max(...times))}, but may still have lacked writes.`
}
