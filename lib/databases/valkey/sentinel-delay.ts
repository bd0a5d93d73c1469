import type { Failover } from '../../base/model/topology.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { inWholeSeconds, longestDelay } from '../../discovery/topology/failover-delay.ts'
import { sentinelNumbers } from './in-scripts.ts'

const SETTING = 'down-after-milliseconds'

/** How long the Sentinels wait before they call a silent primary down. */
export function sentinelDelay(config: Configuration): Failover['delay'] {
  const ms = [
    ...sentinelNumbers(config, SETTING, 2).map(({ value, source }) => ({
      value: String(value),
      source,
    })),
    ...config.variables(/SENTINEL_DOWN_AFTER(_MILLISECONDS)?$/, /^\d+$/),
  ]
  const fix = `Set ${SETTING} of the Sentinels to 30000 or less.`
  return longestDelay(ms.map(inWholeSeconds), SETTING, fix)
}
