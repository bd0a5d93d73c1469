/**
 * A member of a toy database, which runs in a pod. Like a real one, it keeps a log for a lost peer,
 * and must fetch that log when it returns. It never recovers from a full volume.
 */
import { appendFileSync, existsSync, statfsSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'

export interface Traits {
  /** The seconds that a restart takes. */
  readonly restartS?: number
  /** The pod that never becomes Ready. */
  readonly broken?: string
  /** The space that other files leave on the volumes of these pods. */
  readonly freeMib?: Readonly<Record<string, number>>
  /** The growth of the log for a lost peer. */
  readonly mibPerS?: number
}

const traits: Traits = JSON.parse(process.env['TRAITS'] ?? '{}')
const own = hostname()
const set = own.replace(/-\d$/, '')
const peers = [0, 1, 2].map((at) => `${set}-${at}`).filter((name) => name !== own)
const keptMib = new Map<string, number>()
let isReady = false

function freeMib(): number {
  const { bavail, bsize } = statfsSync('/data')
  return Math.floor((bavail * bsize) / 2 ** 20)
}

function grow(file: string, mib: number): void {
  if (mib > freeMib()) return writeFileSync('/data/ruined', '')
  const block = Buffer.alloc(2 ** 20)
  for (let left = mib; left > 0; left -= 1)
    appendFileSync(`/data/${file}`, block, { flush: left === 1 })
}

/** The log that a peer has kept for this member; undefined if it doesn't answer. */
function ask(peer: string): Promise<number | undefined> {
  return fetch(`http://${peer}.${set}:8080/${own}`, { signal: AbortSignal.timeout(900) })
    .then(async (response) => Number(await response.text()))
    .catch(() => undefined)
}

async function keepLogFor(peer: string): Promise<void> {
  while ((await ask(peer)) === undefined) await delay(1000)
  for (;;) {
    const [answer] = await Promise.all([ask(peer), delay(1000)])
    // A single lost answer is no outage.
    if (answer !== undefined || (await ask(peer)) !== undefined) continue
    keptMib.set(peer, (keptMib.get(peer) ?? 0) + (traits.mibPerS ?? 0))
    grow('log', traits.mibPerS ?? 0)
  }
}

createServer(({ url = '' }, response) => {
  if (url === '/ready') response.statusCode = isReady && !existsSync('/data/ruined') ? 200 : 503
  response.end(String(keptMib.get(url.slice(1)) ?? 0))
}).listen(8080)

if (existsSync('/data/started')) {
  await delay((traits.restartS ?? 0) * 1000)
  const logs = await Promise.all(peers.map((peer) => ask(peer)))
  grow('fetched', Math.max(...logs.map((mib) => mib ?? 0)))
} else {
  grow('other-files', freeMib() - (traits.freeMib?.[own] ?? Infinity))
  writeFileSync('/data/started', '', { flush: true })
}
isReady = own !== traits.broken
if (traits.mibPerS) await Promise.all(peers.map((peer) => keepLogFor(peer)))
