import { guessed } from '../../model/fact.ts'
import type { Failover } from '../../model/topology.ts'
import type { Configuration } from '../../server-config/configuration.ts'
import { inWholeSeconds, longestDelay } from '../../topology/failover-delay.ts'

const SETTING = 'down-after-milliseconds'
const LINE = /\bsentinel[ \t]+down-after-milliseconds[ \t]+\S+[ \t]+(\d+)/g

/** How long the Sentinels wait before they call a silent primary down. */
export function sentinelDelay(config: Configuration): Failover['delay'] {
  const ms = [
    ...Array.from(config.text.matchAll(LINE), ([, value = '']) => guessed(value)),
    ...config.variables(/SENTINEL_DOWN_AFTER(_MILLISECONDS)?$/, /^\d+$/),
  ]
  const fix = `Set ${SETTING} of the Sentinels to 30000 or less.`
  return longestDelay(ms.map(inWholeSeconds), SETTING, fix)
}
