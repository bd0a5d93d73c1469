import type { CatchUp } from '../model/catch-up.ts'
import { formatDuration } from '../std/text.ts'

export function catchUpSentences(catchUp: CatchUp | undefined): string[] {
  if (!catchUp) return []
  const { state, pod, ms } = catchUp
  const had = `${pod} had all earlier writes ${formatDuration(ms)} after the heal began`
  const texts = {
    'caught-up': `${had}.`,
    behind: `${pod} still lacked earlier writes ${formatDuration(ms)} after the heal began.`,
    'falling-behind': `${had}, but it falls further behind under this load.`,
    unknown: `zonefall can't tell when ${pod} had caught up.`,
  }
  return [texts[state]]
}
