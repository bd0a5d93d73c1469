import { declarationOf } from '../../../base/model/built-in-faults.ts'
import { faultsOf, type LoggedEvent, type LoggedFault } from '../../../base/model/fault-events.ts'
import { divideIntoPhases, type Phase } from '../../../verdict/checkers/phases.ts'
import { seenToActMs } from './seen-to-act.ts'

/** Event by which a scenario says that everything is as before, after a fault that nobody heals. */
export const RECOVERED = 'clients.recovered'

/**
 * Event of the moment when the database was seen to be whole: every node sees all others, or every
 * replica follows the primary.
 */
export const DATABASE_UP = 'database.up'

/** The supervisor's event. */
export const POD_READY = 'pod.ready'

/**
 * Divides the time of a scenario's clients into phases, by the events of its timeline.
 *
 * @param span from the clients' start to their stop, milliseconds on the run's clock
 * @param endsAtReturn whether `during` ends when a deleted pod is back. Otherwise it goes on, because
 *   the answers after that also show how the database has mended itself.
 * @returns times from the clients' start
 */
export function phasesOf(
  events: readonly LoggedEvent[],
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
  endsAtReturn = false,
): Phase[] {
  const toNs = (atMs: number): number => Math.round((atMs - fromMs) * 1e6)
  const all = faultsOf(events)
  const faults = all.filter(({ injected, isInstant }) => injected.atMs >= fromMs || !isInstant)
  const times = faults.map((fault) => {
    const { endMs, backMs } = endOf(fault, all, events, endsAtReturn)
    return {
      beginNs: toNs(fault.beganAtMs),
      seenNs: toNs(seenToActMs(events, fault)),
      endNs: toNs(endMs),
      backNs: toNs(backMs),
      endsByItself: declarationOf(fault.name)?.endsByItself,
    }
  })
  const phases = divideIntoPhases(times, timesOf(events, DATABASE_UP).map(toNs), toNs(untilMs))
  const last = phases.at(-1)
  const hasEnded =
    !endsAtReturn &&
    last?.name === 'during' &&
    phasesOf(events, { fromMs, untilMs }, true).at(-1)?.name === 'after'
  return hasEnded ? [...phases.slice(0, -1), { ...last, hasEnded }] : phases
}

/**
 * A fault that nobody heals lasts until the scenario says that all is back. One that leaves nothing
 * to undo, such as the deletion of a pod, also ends with the heal of another.
 */
function endOf(
  { subject, isInstant, injected, healing, healed, recovered }: LoggedFault,
  all: readonly LoggedFault[],
  events: readonly LoggedEvent[],
  endsAtReturn: boolean,
): { readonly endMs: number; readonly backMs: number } {
  const [first, last] = [healing ?? healed ?? recovered, recovered ?? healed]
  const markedMs = timesOf(events, RECOVERED)
  if (!first) {
    const healsMs = isInstant ? all.flatMap((other) => other.healing?.atMs ?? []) : []
    const ofPod = endsAtReturn && isInstant ? events.filter((one) => one.subject === subject) : []
    const toldMs = firstFrom(injected, [...markedMs, ...healsMs])
    const endMs = toldMs < Infinity ? toldMs : firstFrom(injected, timesOf(ofPod, POD_READY))
    return { endMs, backMs: endMs }
  }
  if (!last) return { endMs: first.atMs, backMs: Infinity }
  const nextMs = firstFrom(
    last,
    all.map((other) => other.injected.atMs),
  )
  return {
    endMs: first.atMs,
    backMs: Math.max(last.atMs, ...markedMs.filter((atMs) => atMs < nextMs)),
  }
}

function timesOf(events: readonly LoggedEvent[], wanted: string): number[] {
  return events.flatMap(({ kind, atMs }) => (kind === wanted ? atMs : []))
}

function firstFrom(event: LoggedEvent, timesMs: readonly number[]): number {
  return Math.min(...timesMs.filter((atMs) => atMs >= event.atMs))
}
