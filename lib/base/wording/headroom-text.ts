import type { Headroom } from '../model/headroom.ts'
import { listOf } from '../std/list-of.ts'
import { formatDuration } from '../std/text.ts'

/** `1.4`, rounded down, so that a factor never seems to meet a goal that it has missed. */
function factorText(factor: number): string {
  return (Math.floor(factor * 10 + 1e-9) / 10).toFixed(1)
}

/** The answer of a search, and then what has limited it. */
export function headroomSentences(headroom: Headroom | undefined): string[] {
  if (!headroom) return []
  const { lostZones, statedRate, carriedPerSecond, brokeAtPerSecond, why } = headroom
  if (carriedPerSecond === undefined) return ['The headroom was not measured.', why]
  const when = lostZones.length > 0 ? `Without ${listOf(lostZones)}` : 'During the fault'
  const bound = brokeAtPerSecond === undefined ? 'at least ' : ''
  const factor = `${factorText(carriedPerSecond / statedRate)} times your ${statedRate.toLocaleString('en-US')}`
  return [
    `${when}, the database carries ${bound}${carriedPerSecond.toLocaleString('en-US')} operations a second, which is ${factor}.`,
    brokeAtPerSecond === undefined
      ? why
      : `It broke at ${brokeAtPerSecond.toLocaleString('en-US')}: ${why}`,
    ...carriedSentences(headroom),
  ]
}

/** A team may count only its writes, and a rate that is just carried can be slow. */
function carriedSentences({ steps, carriedPerSecond }: Headroom): string[] {
  const step = steps.findLast(({ ratePerSecond }) => ratePerSecond === carriedPerSecond)
  if (step?.writesPerSecond === undefined || step.p99Ms === undefined) return []
  const [all, writes] = [step.ratePerSecond, step.writesPerSecond].map((rate) =>
    Math.round(rate).toLocaleString('en-US'),
  )
  return [
    `At ${all}, the load had ${writes} writes a second, and a p99 of ${formatDuration(step.p99Ms)}.`,
  ]
}
