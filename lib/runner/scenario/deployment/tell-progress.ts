import { PROGRESS } from '../../../base/model/timeline.ts'
import type { Run } from '../../run/run.ts'

/** Returns a function that shows users the progress of a wait, whenever its text has changed. */
export function progressTeller({ timeline }: Pick<Run, 'timeline'>): (text: string) => void {
  let told = ''
  return (text) => {
    if (text !== told) timeline.emit({ kind: PROGRESS, text })
    told = text
  }
}
