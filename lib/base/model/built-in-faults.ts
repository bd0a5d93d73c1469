import { z } from 'zod'
import { objectWith, podSchema, secondsSchema, serverSchema } from './call-options.ts'
import { TARGETS } from './choices.ts'
import { isZoneLike, zoneLikeSchema as zone, zoneListSchema, zoneNameOf } from './zone-like.ts'

/** What scenarios, settings, verdicts and reports know of a fault. Its steps are in `lib/faults/`. */
export interface FaultDeclaration {
  /** Its method in the fixture `faults`. */
  readonly method: string | undefined
  /** The method's arguments before its options. */
  readonly takes: readonly z.ZodType[]
  /** The method's options, which are all optional. A call with any other is refused. */
  readonly options: Readonly<Record<string, z.ZodType>>
  /** Any other target skips the scenarios that declare the fault. */
  readonly targets: readonly (typeof TARGETS)[number][]
  /**
   * - `zone`: it takes whole zones away.
   * - `sick-zone`: a zone works badly, but its nodes stay Ready. A consent's `*` doesn't allow it.
   * - `nodes`: it ends the pods of some nodes, so a client there may never report again.
   * - `other`: it hits only single pods, volumes or objects, or keeps new pods and nodes away.
   */
  readonly breaks: 'zone' | 'sick-zone' | 'nodes' | 'other'
  /** Set if zonefall's clients on its nodes go on as before. */
  readonly sparesClients?: true
  /** Set if the nodes lose what they have not written to their disks. */
  readonly cutsPower?: true
  /** Set if nothing can take it back. It then acts until its heal has seen everything return. */
  readonly endsByItself?: true
  /** Set if a consent's `*` doesn't allow it, because owners wrote that before the fault existed. */
  readonly mustBeNamed?: true
  /** Other faults that together allow it too: in a scenario, a consent or the settings. */
  readonly madeOf?: readonly string[]
  /** What it leaves its subjects like. In reports, it completes "with … " and "after … was …". */
  readonly state: string
  /** What its heal does, where "undo" would say too little. */
  readonly heal?: string
}

const claim = z.string().min(1)
const zoneOrPod = z.custom(
  (value) => isZoneLike(value) || podSchema.safeParse(value).success,
  'expected a zone or a pod',
)
const severalZones = zoneListSchema.refine(
  (zones) => new Set(zones.map(zoneNameOf)).size > 1,
  'expected two or more different zones',
)

/** A name never changes, because scenarios, consents and journals contain it. */
const DECLARATIONS = {
  'cordon-zone': {
    method: 'cordonZone',
    takes: [zone],
    options: {},
    targets: TARGETS,
    breaks: 'other',
    state: 'cordoned',
    heal: 'uncordon the nodes',
  },
  'drain-zone': {
    method: 'drainZone',
    takes: [zone],
    options: { timeoutSeconds: secondsSchema },
    targets: TARGETS,
    breaks: 'nodes',
    sparesClients: true,
    state: 'drained',
    heal: 'uncordon the nodes',
  },
  'drain-node': {
    method: 'drainNode',
    takes: [podSchema],
    options: { timeoutSeconds: secondsSchema },
    targets: TARGETS,
    breaks: 'nodes',
    sparesClients: true,
    mustBeNamed: true,
    state: 'drained',
    heal: 'uncordon the node',
  },
  'delete-pod': {
    // A scenario calls `pod.delete()`.
    method: undefined,
    takes: [],
    options: {},
    targets: TARGETS,
    breaks: 'other',
    state: 'deleted',
    heal: 'wait for the pod to return',
  },
  'kill-process': {
    method: 'killProcess',
    takes: [serverSchema],
    options: {},
    targets: TARGETS,
    breaks: 'other',
    endsByItself: true,
    state: 'killed',
    heal: 'wait for the server to restart',
  },
  'pause-process': {
    method: 'pauseProcess',
    takes: [serverSchema],
    options: {},
    targets: TARGETS,
    breaks: 'other',
    state: 'paused',
    heal: 'resume the server',
  },
  'stop-instance': {
    method: 'stopInstance',
    takes: [zoneOrPod],
    options: {},
    targets: TARGETS,
    breaks: 'nodes',
    state: 'stopped',
    heal: 'start the instances',
  },
  'power-cut': {
    method: 'powerCut',
    takes: [zoneOrPod],
    options: {},
    targets: TARGETS,
    breaks: 'nodes',
    cutsPower: true,
    state: 'without power',
    heal: 'start the instances',
  },
  'out-of-service': {
    method: 'outOfService',
    takes: [podSchema],
    options: {},
    targets: TARGETS,
    breaks: 'other',
    state: 'out of service',
    heal: 'remove the taint',
  },
  'terminate-instance': {
    method: 'terminateInstance',
    takes: [podSchema],
    options: { outOfService: z.boolean(), abrupt: z.boolean() },
    targets: TARGETS,
    breaks: 'nodes',
    endsByItself: true,
    state: 'terminated',
    heal: 'wait for a new node to replace the terminated one',
  },
  'interrupt-instance': {
    method: 'interruptInstance',
    takes: [podSchema],
    options: { outOfService: z.boolean() },
    targets: TARGETS,
    breaks: 'nodes',
    cutsPower: true,
    endsByItself: true,
    mustBeNamed: true,
    state: 'terminated after a notice of two minutes',
    heal: 'wait for a new node to replace the terminated one',
  },
  'reboot-instance': {
    method: 'rebootInstance',
    takes: [zoneOrPod],
    options: {},
    targets: TARGETS,
    breaks: 'nodes',
    endsByItself: true,
    state: 'rebooted',
    heal: 'wait for the nodes to return',
  },
  'detach-volume': {
    method: 'detachVolume',
    takes: [podSchema],
    options: { force: z.boolean(), claim },
    targets: TARGETS,
    breaks: 'other',
    state: 'detached',
    heal: 'attach the volume again',
  },
  'lose-volume': {
    method: 'loseVolume',
    takes: [serverSchema],
    options: {},
    targets: TARGETS,
    breaks: 'other',
    endsByItself: true,
    madeOf: ['pause-process', 'delete-pod'],
    state: 'left without its volume',
    heal: 'wait for the pod to return with an empty volume',
  },
  'restore-volume': {
    method: 'restoreVolume',
    takes: [serverSchema, objectWith('snapshot', 'the result of backUp()'), zone],
    options: {},
    targets: TARGETS,
    breaks: 'other',
    endsByItself: true,
    mustBeNamed: true,
    state: 'restored from a snapshot',
    heal: 'wait for the pod to return on the copy',
  },
  'stall-volume': {
    method: 'stallVolume',
    takes: [podSchema],
    options: { claim },
    targets: TARGETS,
    breaks: 'other',
    state: 'stalled',
    heal: 'let the volume work again',
  },
  'slow-volume': {
    method: 'slowVolume',
    takes: [podSchema],
    options: { latencyMs: z.number().positive(), claim },
    targets: TARGETS,
    breaks: 'other',
    state: 'slowed down',
    heal: 'give the volume its speed back',
  },
  'zone-outage': {
    method: 'zoneOutage',
    takes: [zone],
    options: {},
    targets: TARGETS,
    breaks: 'zone',
    cutsPower: true,
    state: 'without power',
    heal: 'bring the zone back',
  },
  'two-zone-outage': {
    method: 'multiZoneOutage',
    takes: [severalZones],
    options: {},
    targets: TARGETS,
    breaks: 'zone',
    cutsPower: true,
    state: 'without power',
    heal: 'bring the zones back',
  },
  'zone-partition': {
    method: 'partitionZone',
    takes: [zone],
    options: {},
    targets: TARGETS,
    breaks: 'zone',
    state: 'cut off',
    heal: 'connect the zone again',
  },
  'capacity-outage': {
    method: 'withoutCapacity',
    takes: [zone],
    options: {},
    targets: ['lab'],
    breaks: 'other',
    state: 'out of capacity',
    heal: 'allow launches again',
  },
  'zone-packet-loss': {
    method: 'degradeZone',
    takes: [zone],
    options: { lossPercent: z.number(), towards: zone },
    targets: TARGETS,
    breaks: 'sick-zone',
    state: 'losing packets',
    heal: 'end the packet loss',
  },
  'zone-link-cut': {
    method: 'cutBetween',
    takes: [zone, zone],
    options: {},
    targets: TARGETS,
    breaks: 'sick-zone',
    state: 'cut off from each other',
    heal: 'connect the zones again',
  },
  'zone-volume-stall': {
    method: 'stallZoneVolumes',
    takes: [zone],
    options: {},
    targets: TARGETS,
    breaks: 'sick-zone',
    sparesClients: true,
    state: 'without working volumes',
    heal: 'let the volumes work again',
  },
  'zone-delay': {
    method: 'delayZone',
    takes: [zone],
    options: { latencyMs: z.int().min(10).max(2000) },
    targets: ['lab'],
    breaks: 'sick-zone',
    state: 'slowed down',
    heal: 'end the delay',
  },
  'zonal-shift': {
    method: 'shiftZone',
    takes: [zone],
    options: {},
    targets: ['lab', 'eks'],
    breaks: 'other',
    mustBeNamed: true,
    state: 'shifted away from',
    heal: 'cancel the shift',
  },
  'patch-object': {
    method: 'inject',
    takes: [objectWith('name', 'a fault that defineFault() has returned')],
    options: { proof: z.function(), target: z.unknown() },
    targets: TARGETS,
    breaks: 'other',
    state: 'changed by a custom fault',
  },
} as const satisfies Record<string, FaultDeclaration>

export type FaultName = keyof typeof DECLARATIONS
export type FaultMethod = NonNullable<(typeof DECLARATIONS)[FaultName]['method']>

/** The type of a fault's options, for its method. */
export type FaultOptions<Name extends FaultName> = Optional<(typeof DECLARATIONS)[Name]['options']>
type Optional<Shape> = { readonly [Option in keyof Shape]?: z.output<Shape[Option]> }

export const FAULT_NAMES: readonly FaultName[] = Object.keys(DECLARATIONS).filter(isFaultName)

/** The faults of a sick zone: a zone that works badly, although its nodes stay Ready. */
export const SICK_ZONE_FAULTS: readonly FaultName[] = FAULT_NAMES.filter(
  (name) => DECLARATIONS[name].breaks === 'sick-zone',
)

/** The faults that a consent's `*` doesn't allow. */
export const NAMED_FAULTS: readonly FaultName[] = FAULT_NAMES.filter(
  (name) => SICK_ZONE_FAULTS.includes(name) || declarationOf(name).mustBeNamed,
)

/** Whether a list has the fault's name, or all that the fault is made of. */
export function isAmong(names: readonly unknown[], fault: string): boolean {
  const { madeOf = [fault] } = declarationOf(fault) ?? {}
  return names.includes(fault) || madeOf.every((part) => names.includes(part))
}

/** A stored run may have a name that this version doesn't know. It has no declaration. */
export function declarationOf(name: FaultName): FaultDeclaration
export function declarationOf(name: unknown): FaultDeclaration | undefined
export function declarationOf(name: unknown): FaultDeclaration | undefined {
  return isFaultName(name) ? DECLARATIONS[name] : undefined
}

/** False for a fault that is over when Kubernetes or AWS has mended it, such as a kill or a deletion. */
export function lastsUntilHealed(name: unknown): boolean {
  const { method, endsByItself } = declarationOf(name) ?? {}
  return method !== undefined && !endsByItself
}

function isFaultName(name: unknown): name is FaultName {
  return typeof name === 'string' && Object.hasOwn(DECLARATIONS, name)
}
