import { detachVolume } from '../../lib/faults/detach-volume.ts'
import { frozenZone } from '../../lib/faults/frozen-nodes.ts'
import { faultNamed } from '../../lib/faults/index.ts'
import { isolatedZone } from '../../lib/faults/isolated-nodes.ts'
import { FAULT_NAMES } from '../../lib/model/scenario.ts'
import { everyKind } from './crash-every-kind.ts'
import { type CausedFaults, causeTrial, type CrashSite } from './crash-site.ts'
import { CONTAINERS } from '../benches/probe-set.ts'

const BY_FORCE = 'detach-volume-by-force'
const FROZEN = 'zone-outage-without-ec2'
const ISOLATED = 'zone-partition-without-ec2'
/** Not one fault, but a change for each kind of undo, all at once. */
export const EVERY_KIND = 'every-kind'

export const CRASH_FAULTS = [...FAULT_NAMES, BY_FORCE, FROZEN, ISOLATED, EVERY_KIND] as const
export type CrashFaultName = (typeof CRASH_FAULTS)[number]

const detachByForce: typeof detachVolume = {
  ...detachVolume,
  trial: async (site) => ({ ...(await detachVolume.trial(site)), force: true }),
}

const VARIANTS = { [BY_FORCE]: detachByForce, [FROZEN]: frozenZone, [ISOLATED]: isolatedZone }

/** Takes a fault from its plan to its recovery, as a scenario does. */
export async function goThrough(name: CrashFaultName, site: CrashSite): Promise<void> {
  if (name === EVERY_KIND) return everyKind(site)
  const { zones, observed } = site
  const context =
    name === FROZEN || name === ISOLATED
      ? { ...site.context, aws: undefined, capacity: undefined }
      : site.context
  const fault =
    name === BY_FORCE || name === FROZEN || name === ISOLATED ? VARIANTS[name] : faultNamed(name)
  const caused: CausedFaults = new Map()
  // The process in this container is PID 1, so the node has to send the signal. The pod for that is
  // in the journal too.
  await causeTrial(fault, { context, zones }, CONTAINERS.volume, caused)
  observed()
  for (const one of [...caused.values()].toReversed()) await one.heal()
}
