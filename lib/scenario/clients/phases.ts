import type { Phase } from '../../checkers/availability.ts'
import { type PhaseEvent, seenToActMs } from './seen-to-act.ts'

/** Event by which a scenario says that everything is as before, after a fault that nobody heals. */
export const RECOVERED = 'clients.recovered'

/**
 * Event of the moment when the database was seen to be whole: every node sees all others, or every
 * replica follows the primary.
 */
export const DATABASE_UP = 'database.up'

/**
 * Divides the time of a scenario's clients into phases, by the events of its timeline. `before`
 * ends when the injection begins. `during` lasts from then until the heal begins, and says when its
 * faults were seen to act. `recovering` lasts from the heal until everything that the fault took
 * away is back, and until the database was seen whole, if the scenario looks for that. `after` is
 * the rest. The time in which a fault is being healed belongs to no phase. Without a fault
 * everything is `before`. Without a heal the fault lasts until the clients stop.
 *
 * @param span from the clients' start to their stop, milliseconds on the run's clock
 * @returns times from the clients' start
 */
export function phasesOf(
  events: readonly PhaseEvent[],
  span: { readonly fromMs: number; readonly untilMs: number },
): Phase[] {
  const { fromMs, untilMs } = span
  const times = (...kinds: readonly string[]): number[] =>
    events
      .filter(({ kind, atMs }) => kinds.includes(kind) && atMs >= fromMs && atMs <= untilMs)
      .map(({ atMs }) => atMs)
  const beginMs = Math.min(untilMs, ...times('fault.begin', 'fault.injected'))
  const phases: { name: string; fromMs: number; untilMs: number; seenMs?: number[] }[] = [
    { name: 'before', fromMs, untilMs: beginMs },
  ]
  const injectedMs = Math.min(...times('fault.injected'))
  if (Number.isFinite(injectedMs)) {
    const later = (...kinds: readonly string[]): number[] =>
      times(...kinds).filter((atMs) => atMs >= injectedMs)
    const healed = later('fault.healed')
    const recovered = later('fault.recovered', RECOVERED)
    const endMs = Math.min(untilMs, ...later('heal.begin'), ...healed, ...recovered)
    const seenMs = events
      .filter(({ kind, atMs }) => kind === 'fault.injected' && atMs >= injectedMs && atMs <= endMs)
      .map((injected) => Math.min(endMs, seenToActMs(events, injected)))
    phases.push({ name: 'during', fromMs: beginMs, untilMs: endMs, seenMs })
    const mendedMs = Math.max(...healed, ...recovered)
    // A node that is back coordinates operations before gossip has told it of the others. That time
    // isn't `after` yet.
    const wholeMs = later(DATABASE_UP).find((atMs) => atMs >= mendedMs)
    const backMs = wholeMs ?? mendedMs
    if (healed.length > 0 && backMs > Math.max(...healed)) {
      phases.push({ name: 'recovering', fromMs: Math.max(...healed), untilMs: backMs })
    }
    if (Number.isFinite(backMs)) phases.push({ name: 'after', fromMs: backMs, untilMs })
  }
  const toNs = (atMs: number): number => Math.round((atMs - fromMs) * 1e6)
  return phases.map((phase) => ({
    name: phase.name,
    fromNs: toNs(phase.fromMs),
    untilNs: toNs(phase.untilMs),
    ...(phase.seenMs ? { seenNs: phase.seenMs.map(toNs) } : {}),
  }))
}
