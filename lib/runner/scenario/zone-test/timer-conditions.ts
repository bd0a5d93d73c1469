import { hadShortTimers } from '../../../base/model/target.ts'
import type { Run } from '../../run/run.ts'

/** What the answer must say about Kubernetes' timers. */
export function timerConditions({ target, options }: Pick<Run, 'target' | 'options'>): string[] {
  return hadShortTimers(target, options)
    ? [
        'With --timers short, Kubernetes noticed the loss and moved pods sooner than it does on EKS.',
      ]
    : []
}
