import { liveDaemon } from '../daemon/remains.ts'
import { writeDigests } from '../registry/image-digests.ts'
import type { LabPaths } from '../std/paths.ts'
import { run } from '../std/run.ts'
import { readStatus } from './control.ts'
import { enterMachine } from './enter-machine.ts'

/** Machines that are no nodes lack the script. */
const FORGET = 'script=/opt/zonefall/forget-images.sh; [ ! -e $script ] || $script'

/** Makes the nodes of a lab that is up forget the images that others have replaced. */
export async function refreshImages(paths: LabPaths): Promise<void> {
  const daemon = await liveDaemon(paths)
  if (daemon === undefined || !(await writeDigests(paths.realImages))) return
  for (const { on, initPid } of (await readStatus(paths)).machines) {
    if (!on || initPid === undefined) continue
    await run`nsenter ${await enterMachine(daemon.pid, initPid)} /bin/sh -c ${FORGET}`
  }
}
