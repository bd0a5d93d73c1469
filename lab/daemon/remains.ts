import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { loopsOf } from '../ebs/loop-device.ts'
import { NOTHING_HELD } from '../ec2/backend.ts'
import { cgroups, cgroupsNamed, removeCgroup } from '../machine/cgroups.ts'
import { codeOf } from '../std/error-facts.ts'
import { LabError } from '../std/lab-error.ts'
import type { LabPaths } from '../std/paths.ts'
import { until } from '../std/until.ts'
import { type DaemonRecord, daemonRecord } from './config.ts'
import { recordPath, startTimeOf } from './launch.ts'

/** The record of a lab's daemon; undefined if this process is no longer alive. */
export async function liveDaemon(paths: LabPaths): Promise<DaemonRecord | undefined> {
  const record = await readRecord(recordPath(paths))
  if (record === undefined) return undefined
  const isAlive = record.startTime !== '' && (await startTimeOf(record.pid)) === record.startTime
  return isAlive ? record : undefined
}

async function readRecord(path: string): Promise<DaemonRecord | undefined> {
  try {
    return daemonRecord.parse(JSON.parse((await readFile(path, 'utf8')).trim()))
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return undefined
    throw new LabError(`${path} names the lab's process, but can't be read`, {
      cause,
      hint: 'If no lab runs, delete that file.',
    })
  }
}

/**
 * Kills a lab's daemon if it is alive. Then removes the cgroups and files, which the kernel doesn't
 * remove by itself. Logs stay, so that users can find out what happened.
 */
export async function removeLab(paths: LabPaths): Promise<{ wasUp: boolean }> {
  const daemon = await liveDaemon(paths)
  if (daemon !== undefined) {
    process.kill(daemon.pid, 'SIGKILL')
    await until('the end of the lab', { timeoutMs: 15_000 }, async () => {
      await releaseDisks(paths)
      return (await liveDaemon(paths)) === undefined ? true : undefined
    })
  }
  await releaseDisks(paths)
  for (const cgroup of await cgroupsNamed(paths.cgroupPrefix)) {
    await until(`the end of ${cgroup}`, { timeoutMs: 15_000 }, async () => {
      await removeCgroup(cgroup)
      return (await cgroupsNamed(cgroup)).length === 0 ? true : undefined
    })
  }
  for (const name of await readdir(paths.root).catch(() => [])) {
    if (name === 'logs') continue
    await rm(join(paths.root, name), { recursive: true, force: true, maxRetries: 5 })
  }
  return { wasUp: daemon !== undefined }
}

/**
 * Lets requests to the lab's disks continue if its daemon had stopped them. Until then, the
 * processes that sent them can't end, and the next user of the device would wait too.
 */
async function releaseDisks(paths: LabPaths): Promise<void> {
  const devices = await loopsOf(paths.volumes)
  for (const cgroup of await cgroupsNamed(paths.cgroupPrefix)) {
    for (const device of devices) await cgroups.holdIo(cgroup, device, NOTHING_HELD)
  }
}
