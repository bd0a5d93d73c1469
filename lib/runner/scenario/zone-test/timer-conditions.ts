import type { Run } from '../../run/run.ts'

/**
 * What the answer must say about Kubernetes' timers. A run takes those of a lab that is already up,
 * so its options alone can't tell.
 */
export function timerConditions({ target, options }: Pick<Run, 'target' | 'options'>): string[] {
  return (target.hasShortTimers ?? options.timers === 'short')
    ? [
        'With --timers short, Kubernetes noticed the loss and moved pods sooner than it does on EKS.',
      ]
    : []
}
