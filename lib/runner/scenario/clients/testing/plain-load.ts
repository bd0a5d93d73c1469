import type { ScenarioContext } from '../../context.ts'
import { type ClientsLoad, loadOf } from '../clients-load.ts'
import type { AnyLoadParams } from '../clients-options.ts'

export interface PlainLoad extends Pick<AnyLoadParams, 'sets' | 'isTrial' | 'ratePerSecond'> {
  readonly name: string
  readonly zones: readonly string[]
  /** As the setting. */
  readonly rate?: number
  readonly surgesName?: string
  /** In each zone. By default, as many as the rate needs. */
  readonly pods?: number
}

/** The load that a scenario's clients would get on a cluster. */
export function plainLoad(
  { name, zones, rate, surgesName, pods: _pods, ...params }: PlainLoad,
  hasOwnLoad: boolean,
): ClientsLoad {
  const context: ScenarioContext = Object.assign(Object.create(null), {
    run: { seed: name, target: { kind: 'eks' } },
    control: { info: { id: name } },
  })
  const stated =
    rate === undefined ? undefined : { total: rate, perZone: rate / zones.length, name: `${name}b` }
  return loadOf(context, params, {
    name,
    zones,
    latestShare: 0,
    hasOwnLoad,
    rate: stated,
    surgesName,
  })
}
