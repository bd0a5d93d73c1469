import { type Aws, needAws } from '../cluster/aws/aws.ts'
import { isRefused } from '../cluster/aws/refused.ts'
import type { ScheduledCall } from '../cluster/aws/scheduler.ts'
import { InconclusiveError, PreflightError } from '../base/model/errors.ts'
import { NOTICE } from '../base/model/timeline.ts'
import { randomLetters } from '../base/std/ids.ts'
import type { CallTarget, FaultCall, FaultContext } from './fault.ts'
import { messageOf } from '../base/std/message-of.ts'
import { ownFile } from '../base/std/installation.ts'

/** The calls that a timer needs. */
export const TIMER_CALLS: readonly FaultCall[] = [
  ['scheduler', 'CreateSchedule', 'made'],
  ['scheduler', 'UpdateSchedule', 'made'],
  ['scheduler', 'DeleteSchedule', 'made'],
]

/**
 * The calls that AWS makes when a timer runs out, each with the objects that it is for. The policy
 * manifests/access/heal-policy.json allows them.
 */
export const TIMED_CALLS = {
  'ec2:startInstances': 'instances',
  'autoscaling:resumeProcesses': 'groups',
  'ec2:createNetworkAclEntry': 'acls',
} as const satisfies Readonly<Record<ScheduledCall['call'], CallTarget>>

/** A call by which AWS undoes a part of a fault. */
export interface TimerStep extends ScheduledCall {
  readonly call: keyof typeof TIMED_CALLS
  /** Completes "have AWS …": `start i-1`. */
  readonly does: string
  /** The delay after the first steps; default 0. */
  readonly afterMs?: number
}

/**
 * The time from the last renewal until AWS ends the fault. It must exceed four minutes: EC2 gives
 * an OS that long to stop, and can't start an instance while it stops.
 */
const TIMEOUT_MS = 5 * 60_000
const RENEW_EVERY_MS = 60_000

/** The renewal of each schedule, by its name. */
const renewals = new Map<string, NodeJS.Timeout>()
/** Journal ids of the schedules that AWS has run although this process is alive. */
const wentOff = new Set<string>()

/**
 * Makes AWS undo a fault if this process dies. It creates schedules, and postpones them while the
 * process is alive. Call it before the changes that the schedules undo.
 *
 * @returns journal ids, whose undo deletes the schedules
 * @throws PreflightError if AWS refuses a schedule
 */
export async function setTimer(
  context: FaultContext,
  fault: string,
  steps: readonly TimerStep[],
): Promise<string[]> {
  const aws = needAws(context, fault)
  const scheduler = await aws.scheduler()
  const changes: string[] = []
  for (const step of steps) {
    const name = `zonefall-${randomLetters(16)}`
    const what = {
      action: `have AWS ${step.does} if zonefall dies`,
      undo: { kind: 'delete-schedule', name },
    } as const
    const { id } = await explained(
      context.log.change(what, () => scheduler.create(name, step, dueMs(step))),
    )
    renewals.set(
      name,
      setInterval(() => void renew(context, aws, { id, name, step }), RENEW_EVERY_MS).unref(),
    )
    changes.push(id)
  }
  return changes
}

async function explained<T>(change: Promise<T>): Promise<T> {
  try {
    return await change
  } catch (error) {
    if (!isRefused(error)) throw error
    const said = messageOf(error)
    throw new PreflightError(
      `The fault was not injected, because AWS could not end it if zonefall dies: ${said}`,
      { cause: error, hint: HOW_TO_MAKE_THE_ROLE },
    )
  }
}

/** The hint if the role for the schedules is missing, or lacks rights. */
export const HOW_TO_MAKE_THE_ROLE = `Create the role zonefall-heal, with the policy for this cluster. The commands are in ${ownFile('docs/start/eks.md')}, "Access".`

const dueMs = ({ afterMs = 0 }: TimerStep): number => Date.now() + TIMEOUT_MS + afterMs

async function renew(
  { events }: FaultContext,
  aws: Aws,
  { id, name, step }: { readonly id: string; readonly name: string; readonly step: TimerStep },
): Promise<void> {
  try {
    const scheduler = await aws.scheduler()
    if ((await scheduler.postpone(name, step, dueMs(step))) || !renewals.has(name)) return
  } catch {
    // The next renewal may succeed.
    return
  }
  stopRenewal(name)
  wentOff.add(id)
  events.emit({
    kind: NOTICE,
    text: `AWS ended a part of the fault (${step.does}), because zonefall could not reach it for ${TIMEOUT_MS / 60_000} minutes.`,
  })
}

/** Deletes a schedule of this or another process. */
export async function deleteSchedule(aws: Aws, name: string): Promise<void> {
  stopRenewal(name)
  await (await aws.scheduler()).remove(name)
}

function stopRenewal(name: string): void {
  clearInterval(renewals.get(name))
  renewals.delete(name)
}

/** @throws InconclusiveError if AWS has already ended the fault with these changes */
export function refuseEndedByAws(changes: readonly string[]): void {
  if (!changes.some((id) => wentOff.has(id))) return
  throw new InconclusiveError(
    'AWS ended the fault before the scenario did, because zonefall could not reach it.',
  )
}
