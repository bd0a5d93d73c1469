import type { ActiveFault } from '../../../faults/active-fault.ts'
import type { Backup } from '../../../faults/backup.ts'
import type { ProcessParams } from '../../../faults/container-process.ts'
import type { Fault, FaultPlan } from '../../../faults/fault.ts'
import { frozenZone } from '../../../faults/frozen-nodes.ts'
import { FAULTS } from '../../../faults/index.ts'
import type { InstanceParams } from '../../../faults/instance-plan.ts'
import { interruptedNode, interruptInstance } from '../../../faults/interrupt-instance.ts'
import { isolatedZone } from '../../../faults/isolated-nodes.ts'
import type { LinksPlan } from '../../../faults/lossy-links.ts'
import type { CutOffPlan } from '../../../faults/lost-zone.ts'
import type { PatchPlan } from '../../../faults/patch-object.ts'
import type { ShiftPlan } from '../../../faults/zonal-shift.ts'
import type { DelayPlan } from '../../../faults/zone-delay.ts'
import type { PartitionPlan } from '../../../faults/zone-partition.ts'
import type { ZoneVolumesPlan } from '../../../faults/zone-volume-stall.ts'
import type { CodeFault } from '../../project/define-fault.ts'
import type { FaultMethod, FaultOptions } from '../../../base/model/built-in-faults.ts'
import { usesAutoMode } from '../../../base/model/auto-mode.ts'
import { cutOffZone } from '../../../faults/cut-off-zone.ts'
import { deletedNode } from '../../../faults/delete-node.ts'
import { freezesNodes } from '../../../base/model/freeze.ts'
import type { Zone } from '../../../base/model/target.ts'
import type { ActionContext } from '../faults/action-context.ts'
import { causeFault } from '../faults/cause-fault.ts'
import { causeCustomFault } from './custom-fault.ts'
import { DrainExpectations } from './drain-expectations.ts'
import { refuseUndeclared } from '../faults/declared-faults.ts'
import {
  instancesOf,
  liveZone,
  seenIn,
  zonesInScope,
  zoneToHit,
  subjectOf,
} from '../faults/fault-zones.ts'
import { InterruptionExpectations } from './interruption-expectations.ts'
import { refuseUnable } from './refuse-unable.ts'
import { shiftZone } from './shift-zone.ts'
import type { InjectOptions } from './with-own-changes.ts'
import type { PodHandle } from '../pods/pod-handle.ts'
import { destroyVolume, restoreFrom } from './volume-faults.ts'
import { type ZoneLike, zoneNameOf } from '../zones.ts'
import { givenMs } from '../../../base/model/call-options.ts'

/**
 * The faults that a scenario can ask for. Each method returns once the fault was seen to take
 * effect. Otherwise the verdict is unknown. A fault ends with `heal()`, or at the scenario's end.
 */
export class FaultsFixture implements Record<FaultMethod, unknown> {
  readonly #context: ActionContext

  constructor(context: ActionContext) {
    this.#context = context
  }

  /** Cordons every node of a zone. */
  cordonZone(zone: ZoneLike) {
    return this.#onZone(FAULTS['cordon-zone'], zone)
  }

  /** Stops the instances of a zone, or the instance of a pod, in an orderly way. */
  stopInstance(place: ZoneLike | PodHandle) {
    return this.#onInstances(FAULTS['stop-instance'], place)
  }

  /** Cuts the power of the instances of a zone, or of a pod's instance. */
  powerCut(place: ZoneLike | PodHandle) {
    return this.#onInstances(FAULTS['power-cut'], place)
  }

  /** Marks a node without power as out of service. */
  outOfService(pod: PodHandle) {
    const { node = '' } = pod.placement
    return causeFault(this.#context, FAULTS['out-of-service'], `node/${node}`, () =>
      Promise.resolve({ node }),
    )
  }

  /**
   * Terminates the instance of a pod. `heal()` waits for the replacement that its group launches.
   * Kubernetes waits six minutes before it detaches the volume. `outOfService` prevents that as a
   * runbook does: it taints the dead node, and deletes its pods by force. With `abrupt`, the
   * instance loses its power without a shutdown, and the scenario must also declare `power-cut`.
   * On EKS Auto Mode, it deletes the Node, and the shutdown is always orderly.
   */
  terminateInstance(pod: PodHandle, options: FaultOptions<'terminate-instance'> = {}) {
    const context = this.#context
    if (options.abrupt)
      refuseUndeclared(context, 'power-cut', 'An abrupt termination cuts the power. ')
    const fault = usesAutoMode(context.run.target.scope)
      ? deletedNode
      : FAULTS['terminate-instance']
    return causeFault(context, fault, subjectOf(pod), async (snapshot) => ({
      ...(await instancesOf(seenIn(snapshot, context), fault.name, pod)),
      ...options,
    }))
  }

  /**
   * Gives a pod's node notice, as a Spot instance gets: it drains the node, and terminates it two minutes later. If a
   * pod is still there, the node loses its power. `effect.stillRunning` has such pods, and `effect.stopped` the
   * others. `outOfService` is as for `terminateInstance`.
   */
  async interruptInstance(pod: PodHandle, options: FaultOptions<'interrupt-instance'> = {}) {
    const context = this.#context
    const fault = usesAutoMode(context.run.target.scope) ? interruptedNode : interruptInstance
    const notice = await causeFault(context, fault, subjectOf(pod), async (snapshot) => {
      await pod.watch()
      return { ...(await instancesOf(seenIn(snapshot, context), fault.name, pod)), ...options }
    })
    return Object.assign(notice, { checks: new InterruptionExpectations(context, notice.effect) })
  }

  /**
   * Reboots the instances of a zone, or the instance of a pod. `heal()` waits until all is back.
   */
  rebootInstance(place: ZoneLike | PodHandle) {
    return this.#onInstances(FAULTS['reboot-instance'], place)
  }

  /** Takes a pod's volume away while it is mounted. */
  detachVolume(pod: PodHandle, options: FaultOptions<'detach-volume'> = {}) {
    const { force = false, claim } = options
    return causeFault(this.#context, FAULTS['detach-volume'], subjectOf(pod), () =>
      Promise.resolve({ pod: pod.name, force, ...(claim === undefined ? {} : { claim }) }),
    )
  }

  /** Destroys a pod's volumes, and its server with them. The pod returns with empty ones, and `heal()` waits for that. */
  loseVolume(pod: PodHandle) {
    return destroyVolume(pod)
  }

  /**
   * Gives up a pod's volume, and starts the pod in a zone on a copy of the result of `database.backUp(pod)`. Its own
   * zone may be down. The pod must be a StatefulSet's, with one EBS volume. `heal()` waits until it is Ready.
   */
  restoreVolume(pod: PodHandle, backup: Backup, zone: ZoneLike) {
    return restoreFrom(pod, backup, zone)
  }

  /** Stops the reads and writes of a pod's volume. They wait until `heal()`. */
  stallVolume(pod: PodHandle, options: FaultOptions<'stall-volume'> = {}) {
    return causeFault(this.#context, FAULTS['stall-volume'], subjectOf(pod), () =>
      Promise.resolve({ pod: pod.name, ...options }),
    )
  }

  /** Delays each read and write of a pod's volume, by default by 500 ms. */
  slowVolume(pod: PodHandle, options: FaultOptions<'slow-volume'> = {}) {
    return causeFault(this.#context, FAULTS['slow-volume'], subjectOf(pod), () =>
      Promise.resolve({ pod: pod.name, ...options }),
    )
  }

  /**
   * Cuts the power of a whole zone. Where possible, it also prevents launches in the zone. Without
   * EC2, or if the instances must not be stopped, it freezes the nodes from inside. A scenario that
   * needs the capability `ec2` never gets a freeze.
   */
  zoneOutage(zone: ZoneLike) {
    const { target } = this.#context.run
    const withEc2 = target.cutsOffBecause === undefined ? FAULTS['zone-outage'] : cutOffZone
    const fault: Fault<InstanceParams, FaultPlan> = freezesNodes(target) ? frozenZone : withEc2
    return this.#onInstances(fault, zone)
  }

  /** Does the same to two or more zones, up to all, in one call. */
  multiZoneOutage(zones: readonly ZoneLike[]) {
    return this.#onInstances(FAULTS['two-zone-outage'], ...new Set(zones.map(zoneNameOf)))
  }

  /** Cuts a zone off the network: by the ACL of its subnets, or else from inside its nodes. */
  partitionZone(zone: ZoneLike) {
    const fault: Fault<Zone, CutOffPlan & Partial<PartitionPlan>> =
      this.#context.run.target.capabilities.includes('nacl')
        ? FAULTS['zone-partition']
        : isolatedZone
    return this.#onZone(fault, zone)
  }

  /**
   * Drops a share of the packets that a zone's pods send to the pods of the other zones, or only to
   * those of `towards`. The nodes stay Ready.
   */
  degradeZone(
    zone: ZoneLike,
    options: FaultOptions<'zone-packet-loss'> = {},
  ): Promise<ActiveFault<LinksPlan>> {
    const context = this.#context
    const fault = FAULTS['zone-packet-loss']
    return causeFault(context, fault, subjectOf(zone), async (snapshot) => {
      await refuseUnable(context, fault)
      const { towards, ...loss } = options
      return {
        ...loss,
        ...(towards !== undefined && { towards: zoneNameOf(towards) }),
        zone: await zoneToHit(seenIn(snapshot, context), fault.name, zone),
        zones: await zonesInScope(seenIn(snapshot, context)),
      }
    })
  }

  /**
   * Adds 200 ms, or `latencyMs`, to each round trip between a zone's pods and those of the other zones.
   */
  delayZone(
    zone: ZoneLike,
    options: FaultOptions<'zone-delay'> = {},
  ): Promise<ActiveFault<DelayPlan>> {
    const context = this.#context
    const fault = FAULTS['zone-delay']
    return causeFault(context, fault, subjectOf(zone), async (snapshot) => ({
      ...options,
      zone: await zoneToHit(seenIn(snapshot, context), fault.name, zone),
      zones: await zonesInScope(seenIn(snapshot, context)),
    }))
  }

  /**
   * Drops all packets between the pods of two zones. Both still reach the other zones and the API
   * server.
   */
  cutBetween(one: ZoneLike, other: ZoneLike): Promise<ActiveFault<LinksPlan>> {
    const context = this.#context
    const fault = FAULTS['zone-link-cut']
    return causeFault(context, fault, subjectOf(one, other), async (snapshot) => {
      await refuseUnable(context, fault)
      await instancesOf(
        seenIn(snapshot, context),
        fault.name,
        ...new Set([one, other].map(zoneNameOf)),
      )
      return {
        between: [
          await liveZone(seenIn(snapshot, context), one),
          await liveZone(seenIn(snapshot, context), other),
        ] as const,
        zones: await zonesInScope(seenIn(snapshot, context)),
      }
    })
  }

  /**
   * Stops the reads and writes of all of the deployment's volumes in a zone, until `heal()`.
   */
  stallZoneVolumes(zone: ZoneLike): Promise<ActiveFault<ZoneVolumesPlan>> {
    const context = this.#context
    const fault = FAULTS['zone-volume-stall']
    return causeFault(context, fault, subjectOf(zone), async (snapshot) => {
      await refuseUnable(context, fault)
      return liveZone(seenIn(snapshot, context), zone)
    })
  }

  /**
   * Starts AWS's zonal shift for the whole cluster. The zone's nodes are cordoned, and its pods leave
   * the Services but keep running. A shift lasts at least a minute.
   */
  shiftZone(zone: ZoneLike): Promise<ActiveFault<ShiftPlan>> {
    return shiftZone(this.#context, zone)
  }

  /**
   * Cordons a zone and evicts its pods. It repeats a refused eviction for `timeoutSeconds`, by default
   * 30. `effect.refused` has the evictions that disruption budgets refused.
   */
  async drainZone(zone: ZoneLike, options: FaultOptions<'drain-zone'> = {}) {
    const context = this.#context
    const giveUpMs = givenMs(options.timeoutSeconds)
    const drain = await causeFault(
      context,
      FAULTS['drain-zone'],
      subjectOf(zone),
      async (snapshot) => ({
        ...(await zoneToHit(seenIn(snapshot, context), 'drain-zone', zone)),
        ...(giveUpMs !== undefined && { giveUpMs }),
      }),
    )
    return Object.assign(drain, { checks: new DrainExpectations(context, drain) })
  }

  /** Does the same to the node of a pod. The pod moves if another node suits it and its volume. */
  async drainNode(pod: PodHandle, { timeoutSeconds }: FaultOptions<'drain-node'> = {}) {
    const context = this.#context
    const fault = FAULTS['drain-node']
    const drain = await causeFault(context, fault, subjectOf(pod), async (snapshot) => {
      await pod.watch()
      return {
        ...(await instancesOf(seenIn(snapshot, context), fault.name, pod)),
        name: pod.zone,
        ...(timeoutSeconds !== undefined && { giveUpMs: timeoutSeconds * 1000 }),
      }
    })
    return Object.assign(drain, { checks: new DrainExpectations(context, drain) })
  }

  /**
   * Sends SIGKILL to a pod's whole database container. The kubelet restarts it, and `heal()` waits for
   * that.
   */
  killProcess(pod: PodHandle) {
    return this.#onDatabase(FAULTS['kill-process'], pod)
  }

  /** Sends SIGSTOP to a pod's whole database container. `heal()` resumes it. */
  pauseProcess(pod: PodHandle) {
    return this.#onDatabase(FAULTS['pause-process'], pod)
  }

  /** Makes launches in a zone fail because of missing capacity. */
  withoutCapacity(zone: ZoneLike) {
    return this.#onZone(FAULTS['capacity-outage'], zone)
  }

  /** Causes a fault of your own, which `defineFault()` has returned. */
  inject<Target>(
    fault: CodeFault<Target>,
    options: InjectOptions<NoInfer<Target>> = {},
  ): Promise<ActiveFault<PatchPlan>> {
    return causeCustomFault(this.#context, fault, options)
  }

  #onInstances<Plan extends FaultPlan>(
    fault: Fault<InstanceParams, Plan>,
    ...places: readonly (ZoneLike | PodHandle)[]
  ): Promise<ActiveFault<Plan>> {
    const context = this.#context
    return causeFault(context, fault, subjectOf(...places), (snapshot) =>
      instancesOf(seenIn(snapshot, context), fault.name, ...places),
    )
  }

  #onZone<Plan extends FaultPlan>(
    fault: Fault<Zone, Plan>,
    zone: ZoneLike,
  ): Promise<ActiveFault<Plan>> {
    const context = this.#context
    return causeFault(context, fault, subjectOf(zone), (snapshot) =>
      zoneToHit(seenIn(snapshot, context), fault.name, zone),
    )
  }

  #onDatabase<Plan extends FaultPlan>(
    fault: Fault<ProcessParams, Plan>,
    pod: PodHandle,
  ): Promise<ActiveFault<Plan>> {
    const { container } = pod.deployment.workload
    return causeFault(this.#context, fault, subjectOf(pod), () =>
      Promise.resolve({ pod: pod.name, container }),
    )
  }
}
