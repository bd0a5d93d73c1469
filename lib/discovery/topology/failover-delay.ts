import { derived, type Fact, riskiest } from '../../base/model/fact.ts'
import type { Failover } from '../../base/model/topology.ts'

/** The longest value of a setting for which the other members wait before a failover. */
export function longestDelay(
  seconds: readonly Fact<number>[],
  setting: string,
  fix: string,
): Failover['delay'] {
  const longest = riskiest(seconds, (value) => value)
  return longest && derived({ seconds: longest.value, setting, fix }, longest)
}

export function inWholeSeconds(ms: Fact<number | string>): Fact<number> {
  return derived(Math.floor(Number(ms.value) / 1000), ms)
}
