import type { CatchUp, LongestOutage } from '../model/catch-up.ts'
import { formatDuration } from '../std/text.ts'

export function catchUpSentences(catchUp: CatchUp | undefined): string[] {
  if (!catchUp) return []
  const { state, pod, ms, lackedMs, probeKill } = catchUp
  const when = (atMs: number): string =>
    `${formatDuration(atMs)} after ${catchUp.isFromEffect ? 'the fault' : 'the heal began'}`
  const from = lackedMs
    ? `between ${formatDuration(lackedMs)} and `
    : lackedMs === 0
      ? 'at most '
      : ''
  const had = `${pod} had all earlier writes ${from}${when(ms)}`
  const texts = {
    'caught-up': `${had}.`,
    behind: `${pod} still lacked earlier writes ${when(lackedMs ?? ms)}.`,
    'falling-behind': `${had}, but it falls further behind under this load.`,
    unknown: `zonefall can't tell when ${pod} had caught up.`,
  }
  return [texts[state], ...(probeKill === undefined ? [] : [probeKill])]
}

export function outageSentences(longest: LongestOutage | undefined): string[] {
  if (!longest) return []
  const { setting, needs, ms, bytesPerSecond } = longest
  if (ms === undefined)
    return [
      `With ${setting}, the others keep what a lost server misses until their volumes are full.`,
    ]
  const help = needs === 'repair' ? 'a repair' : 'a full copy'
  const outage = ms === 0 ? 'any outage' : `an outage of more than ${formatDuration(ms)}`
  const growth =
    bytesPerSecond === undefined
      ? ''
      : `, and a log that grew by ${Math.ceil(bytesPerSecond / 1024).toLocaleString('en-US')} KiB a second`
  return [
    `After ${outage}, a server may need ${help}. That is an estimate from ${setting}${growth}.`,
  ]
}

export function returnSentences(catchUp: CatchUp | undefined): string[] {
  return [...catchUpSentences(catchUp), ...outageSentences(catchUp?.longestOutage)]
}
