import type { Reporter } from '../../report/reporter.ts'
import type { StepEvent } from '../../cluster/targets/target.ts'
import type { Run } from '../run/run.ts'
import type { NewTimelineEvent } from '../run/timeline.ts'

/** Shows a step on the screen and writes it to the timeline. */
export async function visibly<T>(
  reporter: Reporter,
  run: Run,
  id: string,
  text: string,
  fn: () => Promise<T>,
): Promise<T> {
  const beganMs = performance.now()
  const elapsed = () => ({ elapsedMs: Math.round(performance.now() - beganMs) })
  reporter.step({ id, text, state: 'begin' })
  try {
    const value = await run.timeline.span('step', { subject: id, text }, fn)
    reporter.step({ id, text, state: 'end', ...elapsed() })
    return value
  } catch (error) {
    reporter.step({ id, text, state: 'fail', ...elapsed() })
    throw error
  }
}

export function asTimelineEvent({ id, text, state, elapsedMs }: StepEvent): NewTimelineEvent {
  return {
    source: 'lab',
    kind: state === 'begin' ? 'step.begin' : 'step.end',
    subject: id,
    text,
    data: {
      span: id,
      ...(state === 'begin' ? {} : { ok: state === 'end' }),
      ...(elapsedMs === undefined ? {} : { durationMs: elapsedMs }),
    },
  }
}
