import { RATE_EVIDENCE } from '../base/model/scenario.ts'
import type { RunSummary } from '../base/model/summary.ts'
import { withSubstitutes } from '../base/wording/lab-images.ts'
import { samplesLeftOutNote } from '../base/wording/samples.ts'
import { headingOf } from './answer.ts'

const SHORT_TIMERS =
  "The lab had short timers. With Kubernetes' usual ones, a failover or a return that waits for Kubernetes takes longer."

/** The result alone, and the notes that belong below it. */
export function headingAndNotes(summary: RunSummary): { heading: string; notes: string[] } {
  const notes = summary.samplesLeftOut ? [samplesLeftOutNote(summary.samplesLeftOut)] : []
  return { heading: withoutLabRemark(headingOf(summary)), notes }
}

/** A verdict's text without the sentence on the lab's images, which `labRemarks` tells. */
export function withoutLabRemark(text: string): string {
  return text.replaceAll(/\. The lab used its own images? in place of .*?(?=\. |\.?$)/g, '')
}

/** What the lab has done differently. Each report tells it last. */
export function labRemarks({ substitutedImages, results, target }: RunSummary): string[] {
  const images = withSubstitutes('.', substitutedImages).slice('. '.length)
  const rate = results
    .flatMap(({ evidence }) => evidence)
    .find((one) => one.check === RATE_EVIDENCE)
  return [images, rate?.summary ?? '', target.hasShortTimers ? SHORT_TIMERS : ''].filter(Boolean)
}
