import { PreflightError } from '../../base/model/errors.ts'
import { NOTICE } from '../../base/model/timeline.ts'
import type { Run } from '../run/run.ts'

/** The supervisor passes the port of `--inspect` to its workers in this variable. */
export const INSPECT_VARIABLE = 'ZONEFALL_INSPECT_PORT'

/**
 * With `--inspect`, blocks until a debugger has attached.
 *
 * @throws PreflightError if the port is taken
 */
export async function awaitDebugger({ timeline }: Pick<Run, 'timeline'>): Promise<void> {
  const port = process.env[INSPECT_VARIABLE]
  if (!port) return
  const inspector = await import('node:inspector')
  if (inspector.url() !== undefined) return
  inspector.open(Number(port), '127.0.0.1')
  const url = inspector.url()
  if (url === undefined) {
    throw new PreflightError(`The debugger's port ${port} is not free.`, {
      hint: 'Choose another with --inspect-port.',
    })
  }
  timeline.emit({ kind: NOTICE, text: `Waiting for a debugger on ${url}` })
  inspector.waitForDebugger()
}
