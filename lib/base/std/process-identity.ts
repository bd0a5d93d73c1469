import { z } from 'zod'
import { processTable } from './process-table.ts'

/** A process that can't be confused with a later one that has the same number. */
export const processIdentitySchema = z.object({
  pid: z.int(),
  /** Start time in clock ticks since boot, from /proc/PID/stat. Without /proc, the date. */
  startTicks: z.string(),
  bootId: z.string(),
})
export type ProcessIdentity = z.infer<typeof processIdentitySchema>

/** The identity of this process, or of another. Undefined when there is no such process. */
export function identify(pid: number = process.pid): ProcessIdentity | undefined {
  const status = processTable.status(pid)
  return status && { pid, startTicks: status.start, bootId: processTable.bootId() }
}

/** Whether exactly this process still runs; a zombie doesn't. */
export function isAlive({ pid, startTicks, bootId }: ProcessIdentity): boolean {
  if (bootId !== processTable.bootId()) return false
  const status = processTable.status(pid)
  return status?.start === startTicks && !status.isZombie
}

/** The process group of this process. */
export function ownProcessGroup(): number | undefined {
  const group = processTable.status(process.pid)?.group ?? 0
  return group > 1 ? group : undefined
}

/** Processes of this user whose environment holds `NAME=value`; without this one. */
export function processesWithEnv(name: string, value: string): number[] {
  return processTable.withEnv(`${name}=${value}`).filter((pid) => pid !== process.pid)
}
