import { get } from 'node:http'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { z } from 'zod'
import { readOrEmpty } from '../../base/std/process-table.ts'
import type { PartDeath } from './target.ts'

const LAST_LINES = 5

const deathSchema = z.object({
  what: z.string(),
  log: z.string(),
  lastLines: z.array(z.string()),
  isFatal: z.boolean(),
})

/**
 * Reports each part of a lab that dies, and the end of its daemon, until it is disposed of. The
 * lab's side is `lab/daemon/death-notices.ts`.
 */
export function watchDeaths(
  lab: { readonly control: string; readonly logs: string },
  onDeath: (death: PartDeath) => void,
): Disposable {
  let isOver = false
  const tell = (death: PartDeath): void => {
    if (isOver) return
    isOver = death.isFatal
    onDeath(death)
  }
  const daemonHasEnded = (): void => {
    const log = join(lab.logs, 'daemon.log')
    const lastLines = readOrEmpty(log).split('\n').filter(Boolean).slice(-LAST_LINES)
    tell({ what: "the lab's daemon has ended", log, lastLines, isFatal: true })
  }
  // The default agent has a time limit for idle connections.
  const request = get({ socketPath: lab.control, path: '/deaths', agent: false }, (response) => {
    // A lab that an older release has booted doesn't know the request.
    if (response.statusCode !== 200) isOver = true
    createInterface({ input: response })
      .on('line', (line) => isOver || tell(deathSchema.parse(JSON.parse(line))))
      .on('error', daemonHasEnded)
  })
  request.on('socket', (socket) => socket.unref())
  request.on('error', daemonHasEnded)
  return {
    [Symbol.dispose]: () => {
      isOver = true
      request.destroy()
    },
  }
}
