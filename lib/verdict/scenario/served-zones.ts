import { type ReturnedZone, STEADY_NS } from '../judge/downtime.ts'
import { type LeavingZone, SECOND_NS, type Span } from '../judge/span.ts'
import { type ClientPlace, hitOf, splitsZone } from './hit-zones.ts'
import type { LoadFault } from './record.ts'

/** Zones that count for all of the time, or until the last seconds before a later fault hits them. */
interface CountedZones {
  readonly zones: readonly string[]
  readonly leaving: readonly LeavingZone[]
}

interface ServedZones {
  /** Those that no fault has hit. */
  readonly spared: readonly string[]
  /** Those whose downtime counts. */
  readonly served: CountedZones
  /** Those whose load counts. The client of a sick zone keeps its share. */
  readonly sending: CountedZones
  /** Until when their logged operations count. A zone goes on sending if a fault spares some of its pods. */
  readonly logging: readonly LeavingZone[]
  readonly returned: readonly Required<ReturnedZone>[]
}

/**
 * Which zones must be served under faults that overlap. A zone is excused only from its own fault until its return.
 *
 * @param faults `begun` also has the earlier ones, which may have ended a client for good
 * @param during the time with an active fault, and when everything was back
 */
export function zonesUnder(
  places: readonly ClientPlace[],
  faults: Readonly<Record<'begun' | 'active', readonly LoadFault[]>>,
  during: Span & { readonly backNs: number },
): ServedZones {
  const hits = places.map((place) => {
    const ending = faults.begun.filter((fault) => hitOf(fault, place) === 'nodes')
    const away = [...ending, ...faults.active.filter((fault) => hitOf(fault, place) === 'zone')]
    const all = [...away, ...faults.active.filter((fault) => hitOf(fault, place) === 'sick-zone')]
    const whole = away.filter((fault) => !splitsZone(fault, place))
    return { zone: place.zone, mayStayAway: ending.length > 0, whole, away, all }
  })
  const leavingBy = (of: 'whole' | 'away' | 'all'): LeavingZone[] =>
    hits.map((hit) => ({
      zone: hit.zone,
      untilNs: Math.min(...hit[of].map(({ beganNs }) => beganNs - STEADY_NS)),
    }))
  const until = (of: 'whole' | 'all'): CountedZones => {
    const leaving = leavingBy(of).filter(({ untilNs }) => untilNs >= during.fromNs + STEADY_NS)
    return { zones: leaving.map(({ zone }) => zone), leaving }
  }
  const backNsOf = ({ healNs, healedNs = during.backNs }: LoadFault): number =>
    healNs < during.untilNs - SECOND_NS ? healedNs : during.backNs
  return {
    spared: hits.filter(({ all }) => all.length === 0).map(({ zone }) => zone),
    served: until('all'),
    sending: until('whole'),
    logging: leavingBy('away'),
    returned: hits
      .filter(({ all }) => all.length > 0)
      .map(({ zone, all, mayStayAway }) => ({
        zone,
        healNs: Math.max(...all.map(({ healNs }) => healNs)),
        healedNs: Math.max(...all.map(backNsOf)),
        mayStayAway,
      })),
  }
}
