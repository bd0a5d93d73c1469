import { detachVolume } from '../../lib/faults/detach-volume.ts'
import type { AnyFault } from '../../lib/faults/fault.ts'
import { frozenZone } from '../../lib/faults/frozen-nodes.ts'
import { faultNamed } from '../../lib/faults/index.ts'
import { isolatedZone } from '../../lib/faults/isolated-nodes.ts'
import { CAPACITY_CALLS } from '../../lib/faults/zone-outage.ts'
import type { Undo } from '../../lib/base/model/journal.ts'
import { FAULT_NAMES } from '../../lib/base/model/scenario.ts'
import { everyKind } from './crash-every-kind.ts'
import { CRASH_LIMIT_MINUTES, MOMENTS, OBSERVED, stepName } from './crash-hook.ts'
import { type CausedFaults, causeTrial, type CrashSite } from './crash-site.ts'
import { CONTAINERS } from '../benches/probe-set.ts'

const BY_FORCE = 'detach-volume-by-force'
const FROZEN = 'zone-outage-without-ec2'
const ISOLATED = 'zone-partition-without-ec2'
/** Not one fault, but a change for each kind of undo, all at once. */
export const EVERY_KIND = 'every-kind'

export const CRASH_FAULTS = [
  ...FAULT_NAMES.filter((name) => 'trial' in faultNamed(name)),
  BY_FORCE,
  FROZEN,
  ISOLATED,
  EVERY_KIND,
] as const
export type CrashFaultName = (typeof CRASH_FAULTS)[number]

/** The faults of the crash test. */
export const SINGLE_FAULTS = CRASH_FAULTS.filter((name) => name !== EVERY_KIND)

/**
 * The kinds of undo around whose first change a fault is crashed. Other faults make those changes with
 * the same code, or have nothing to undo. `thaw-nodes` ends three different programs.
 */
export const OWN_UNDOS: Readonly<Partial<Record<CrashFaultName, readonly Undo['kind'][]>>> = {
  'cordon-zone': ['set-unschedulable'],
  'pause-process': ['continue-process'],
  'out-of-service': ['remove-taint'],
  'terminate-instance': ['await-replacement'],
  'detach-volume': ['remount-volume'],
  'stall-volume': ['stop-experiment'],
  'zone-outage': ['delete-schedule', 'resume-processes', 'start-instances'],
  'zone-partition': ['delete-acl', 'restore-acl-association'],
  'capacity-outage': ['restore-capacity', 'terminate-launched'],
  'zone-packet-loss': ['delete-object', 'thaw-nodes'],
  'zonal-shift': ['cancel-zonal-shift'],
  'patch-object': ['restore-fields'],
  [FROZEN]: ['thaw-nodes'],
  [ISOLATED]: ['thaw-nodes'],
}

const LEFT_OUT: Readonly<Partial<Record<CrashFaultName, readonly string[]>>> = {
  // EC2 refuses the launch that proves a lack of capacity, so that is never taken back.
  'capacity-outage': [stepName('terminate-launched', 'reverted')],
  // Each would wait six minutes for a volume. The undo only reads, and in `every-kind` it meets an
  // instance that is gone, as it does after these crashes.
  'terminate-instance': [OBSERVED, stepName('await-replacement', 'reverted')],
}

/** The steps at which a fault is crashed by default. */
export function namedSteps(fault: CrashFaultName): string[] {
  const around = (OWN_UNDOS[fault] ?? []).flatMap((kind) =>
    MOMENTS.map((moment) => stepName(kind, moment)),
  )
  return [OBSERVED, ...around].filter((step) => !LEFT_OUT[fault]?.includes(step))
}

const detachByForce: typeof detachVolume = {
  ...detachVolume,
  trial: async (site) => ({ ...(await detachVolume.trial!(site)), force: true }),
}

const VARIANTS = { [BY_FORCE]: detachByForce, [FROZEN]: frozenZone, [ISOLATED]: isolatedZone }

/** Whether the fault makes launches fail where the target allows it, which EKS doesn't. */
export function takesCapacity(name: CrashFaultName): boolean {
  return name !== EVERY_KIND && CAPACITY_CALLS.some((call) => faultOf(name).calls.includes(call))
}

export function faultOf(name: Exclude<CrashFaultName, typeof EVERY_KIND>): AnyFault {
  return name === BY_FORCE || name === FROZEN || name === ISOLATED
    ? VARIANTS[name]
    : faultNamed(name)
}

/** Takes a fault from its plan to its recovery, as a scenario does. */
export async function goThrough(name: CrashFaultName, site: CrashSite): Promise<void> {
  if (name === EVERY_KIND) return everyKind(site)
  const { zones, observed } = site
  const context = {
    ...site.context,
    ...((name === FROZEN || name === ISOLATED) && { aws: undefined, capacity: undefined }),
    limitMinutes: Number(process.env[CRASH_LIMIT_MINUTES]) || undefined,
  }
  const caused: CausedFaults = new Map()
  await causeTrial(faultOf(name), { context, zones }, CONTAINERS.volume, caused)
  observed()
  for (const one of [...caused.values()].toReversed()) await one.heal()
}
