import { FAULTS } from '../../../faults/index.ts'
import { divideIntoPhases, type Phase } from '../../../verdict/checkers/phases.ts'
import { type PhaseEvent, seenToActMs } from './seen-to-act.ts'

/** Event by which a scenario says that everything is as before, after a fault that nobody heals. */
export const RECOVERED = 'clients.recovered'

/**
 * Event of the moment when the database was seen to be whole: every node sees all others, or every
 * replica follows the primary.
 */
export const DATABASE_UP = 'database.up'

/** The supervisor's event. */
export const POD_READY = 'pod.ready'

/** The events that end a fault, in their order. */
const MENDING = ['heal.begin', 'fault.healed', 'fault.recovered']

interface InjectedFault {
  readonly beginMs: number
  readonly injected: PhaseEvent
  readonly mending: PhaseEvent[]
}

/**
 * Divides the time of a scenario's clients into phases, by the events of its timeline.
 *
 * @param span from the clients' start to their stop, milliseconds on the run's clock
 * @param endsAtReturn whether `during` ends when a deleted pod is back. Otherwise it goes on, because
 *   the answers after that also show how the database has mended itself.
 * @returns times from the clients' start
 */
export function phasesOf(
  events: readonly PhaseEvent[],
  { fromMs, untilMs }: { readonly fromMs: number; readonly untilMs: number },
  endsAtReturn = false,
): Phase[] {
  const toNs = (atMs: number): number => Math.round((atMs - fromMs) * 1e6)
  const faults = faultsIn(events).filter(
    ({ injected }) => injected.atMs >= fromMs || !isInstant(injected),
  )
  const times = faults.map((fault) => {
    const { endMs, backMs } = endOf(fault, events, endsAtReturn)
    return {
      beginNs: toNs(fault.beginMs),
      seenNs: toNs(seenToActMs(events, fault.injected)),
      endNs: toNs(endMs),
      backNs: toNs(backMs),
      endsByItself: Object.values(FAULTS).find(({ name }) => name === nameOf(fault.injected))
        ?.endsByItself,
    }
  })
  const phases = divideIntoPhases(times, timesOf(events, [DATABASE_UP]).map(toNs), toNs(untilMs))
  const last = phases.at(-1)
  const hasEnded =
    !endsAtReturn &&
    last?.name === 'during' &&
    phasesOf(events, { fromMs, untilMs }, true).at(-1)?.name === 'after'
  return hasEnded ? [...phases.slice(0, -1), { ...last, hasEnded }] : phases
}

function faultsIn(events: readonly PhaseEvent[]): InjectedFault[] {
  const faults: InjectedFault[] = []
  let begun: PhaseEvent[] = []
  for (const event of events) {
    const { kind, subject, data } = event
    if (kind === 'fault.begin') begun.push(event)
    if (kind === 'fault.end') begun = begun.filter((one) => one.data?.['span'] !== data?.['span'])
    if (kind === 'fault.injected') {
      // The subject of a span is what the scenario named, which may not be that of the plan.
      const begin = begun.find((one) => nameOf(one) === nameOf(event)) ?? event
      begun = begun.filter((one) => one !== begin)
      faults.push({ beginMs: begin.atMs, injected: event, mending: [] })
    }
    if (!MENDING.includes(kind)) continue
    const waiting = faults.filter(
      ({ injected, mending }) =>
        injected.subject === subject &&
        nameOf(injected) === nameOf(event) &&
        mending.every((step) => MENDING.indexOf(step.kind) < MENDING.indexOf(kind)),
    )
    const fault = waiting.findLast(({ mending }) => mending.length > 0) ?? waiting.at(-1)
    fault?.mending.push(event)
  }
  return faults
}

/**
 * A fault that nobody heals lasts until the scenario says that all is back. One that leaves nothing
 * to undo, such as the deletion of a pod, also ends with the heal of another.
 */
function endOf(
  { injected, mending }: InjectedFault,
  events: readonly PhaseEvent[],
  endsAtReturn: boolean,
): { readonly endMs: number; readonly backMs: number } {
  const [first, last] = [mending[0], mending.at(-1)]
  if (!first || !last) {
    const ends = isInstant(injected) ? [RECOVERED, 'heal.begin'] : [RECOVERED]
    const ofPod = events.filter(({ subject }) => subject === injected.subject)
    const [backMs = Infinity] =
      endsAtReturn && isInstant(injected) ? timesOf(ofPod, [POD_READY], injected.atMs) : []
    const [endMs = backMs] = timesOf(events, ends, injected.atMs)
    return { endMs, backMs: endMs }
  }
  if (last.kind === 'heal.begin') return { endMs: first.atMs, backMs: Infinity }
  const [nextMs = Infinity] = timesOf(events, ['fault.injected'], last.atMs)
  const markedMs = timesOf(events, [RECOVERED]).filter((atMs) => atMs < nextMs)
  return { endMs: first.atMs, backMs: Math.max(last.atMs, ...markedMs) }
}

function timesOf(
  events: readonly PhaseEvent[],
  kinds: readonly string[],
  fromMs = -Infinity,
): number[] {
  return events.flatMap(({ kind, atMs }) => (kinds.includes(kind) && atMs >= fromMs ? atMs : []))
}

/** The spans `fault` and `heal` have the fault's name as their text. */
function nameOf({ data, text }: PhaseEvent): unknown {
  return data?.['customName'] ?? data?.['fault'] ?? text
}

function isInstant({ data }: PhaseEvent): boolean {
  return data?.['changes'] === 0
}
