import type { RunSummary } from '../base/model/summary.ts'
import { withSubstitutes } from '../base/wording/lab-images.ts'
import { samplesLeftOutNote } from '../base/wording/samples.ts'
import { headingOf } from './answer.ts'

/** The result alone, and the notes that belong below it. */
export function headingAndNotes(summary: RunSummary): { heading: string; notes: string[] } {
  const whole = headingOf(summary)
  const added = withSubstitutes('', summary.substitutedImages)
  const notes = summary.samplesLeftOut ? [samplesLeftOutNote(summary.samplesLeftOut)] : []
  if (added === '' || !whole.includes(added)) return { heading: whole, notes }
  return { heading: whole.replace(added, ''), notes: [`${added.slice('. '.length)}.`, ...notes] }
}
