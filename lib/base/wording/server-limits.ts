import { sizeText } from '../model/fill.ts'
import { coresText, type ServerUse } from '../model/server-use.ts'
import { listOf } from '../std/list-of.ts'
import { percent } from './outage-text.ts'

/** A wait in so many periods can already decide a p99. */
const NOTABLE_THROTTLING = 0.01
const FREQUENT_THROTTLING = 0.1
/** The kernel needs the rest for the page cache, and for itself. */
const FULL_MEMORY = 0.9

type Measured = ServerUse & Required<Pick<ServerUse, 'used'>>

/** The most throttled server, and the one with the least memory to spare, if they have reached a limit. */
export function limitsReached(servers: readonly ServerUse[] = []): string[] {
  const throttling = ({ used }: Measured): number => used.throttled / Math.max(1, used.periods)
  const fullness = ({ used, limitBytes = Infinity }: Measured): number => used.bytes / limitBytes
  const [slowed, full] = [highest(servers, throttling), highest(servers, fullness)]
  return [
    slowed?.limitCores !== undefined &&
      throttling(slowed) >= NOTABLE_THROTTLING &&
      `${slowed.pod} reached its CPU limit of ${coresText(slowed.limitCores)}${throttling(slowed) < FREQUENT_THROTTLING ? ' only now and then' : ''}: it was throttled in ${percent(throttling(slowed))} of its periods, and used ${coresText(slowed.used.cores)}.`,
    full?.limitBytes !== undefined &&
      fullness(full) >= FULL_MEMORY &&
      `${full.pod} used ${sizeText(full.used.bytes)} of its memory limit of ${sizeText(full.limitBytes)}.`,
  ].filter((text) => text !== false)
}

/** Names the limits that the servers have reached, or says that none was seen. */
export function serverSentences(servers: readonly ServerUse[] = []): string[] {
  const reached = limitsReached(servers)
  const busiest = highest(servers, ({ used }) => used.cores)
  const unread = servers.filter(({ used }) => !used).map(({ pod }) => pod)
  return [
    ...reached,
    ...(reached.length === 0 && busiest
      ? [
          `No server was seen to reach a limit on CPU or memory. The busiest was ${busiest.pod}, with ${coresText(busiest.used.cores)} of CPU.`,
        ]
      : []),
    ...(unread.length > 0
      ? [`The CPU time and memory of ${listOf(unread)} were not measured.`]
      : []),
  ]
}

function highest(
  servers: readonly ServerUse[],
  figure: (server: Measured) => number,
): Measured | undefined {
  return servers
    .filter((one): one is Measured => one.used !== undefined)
    .toSorted((a, b) => figure(b) - figure(a))[0]
}
