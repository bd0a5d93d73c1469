import type { CarriedLoad } from '../../base/model/carried-load.ts'
import { bracketOf } from '../../verdict/headroom/bracket.ts'
import { type Figure, timeFigure } from './figure.ts'

/** An operation that has no answer after this time has failed. */
const TIMEOUT_MS = 5000

/**
 * The served rate and the latencies.
 *
 * @param hadDowntime whether the load's clients had any before the heal
 */
export function loadFigures(load: CarriedLoad | undefined, hadDowntime: boolean): Figure[] {
  if (!load || load.offeredPerSecond === 0) return []
  const { offeredPerSecond: offered, servedPerSecond: value, p99BeforeMs } = load
  const during: Figure[] = [
    { id: 'served', what: 'operations served a second', unit: 'per-second', value, offered },
    ...latencies(load),
  ]
  // A failover that ends just before the heal is not left out. Such nights can only be compared with one another.
  const hasFailover = hadDowntime && load.failoverMs === undefined
  return [
    ...(hasFailover ? during.map((figure) => withDowntime(figure)) : during),
    ...(p99BeforeMs === undefined
      ? []
      : [timeFigure('p99-before', 'p99 before the fault', p99BeforeMs)]),
    ...headroomFigures(load),
  ]
}

function headroomFigures({ headroom }: CarriedLoad): Figure[] {
  const { carriedPerSecond: value, brokeAtPerSecond, p99LimitMs, steps = [] } = headroom ?? {}
  if (value === undefined) return []
  const { broken } = bracketOf(steps)
  const below = broken && { below: broken.ratePerSecond }
  return [
    {
      id: 'headroom',
      what: 'most operations carried a second',
      unit: 'per-second',
      value,
      ...(brokeAtPerSecond === undefined && { isAtLeast: true, ...below }),
      ...(p99LimitMs !== undefined && { p99LimitMs }),
    },
  ]
}

/** Reports of 0.8.0 have one p99 for all operations, which is another figure than those of each kind. */
function latencies({ p99MsOf, p99Ms, hasNoP99 }: CarriedLoad): Figure[] {
  if (!p99MsOf && p99Ms !== undefined) return [timeFigure('p99', 'p99', p99Ms)]
  return (['writes', 'reads'] as const).flatMap((kind) => {
    const ms = p99MsOf?.[kind]
    if (ms === undefined && !hasNoP99) return []
    return timeFigure(`p99-${kind}`, `p99 of ${kind}`, ms ?? TIMEOUT_MS, ms !== undefined)
  })
}

function withDowntime(figure: Figure): Figure {
  return { ...figure, id: `${figure.id}-with-downtime`, what: `${figure.what} with the downtime` }
}
