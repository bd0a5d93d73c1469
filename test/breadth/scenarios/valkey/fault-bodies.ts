import { defineFault, type Pod, type ScenarioFixtures } from 'zonefall'

const setHz = (pod: Pod, hz: string) => pod.exec(['valkey-cli', 'CONFIG', 'SET', 'hz', hz])
export const drowsy = defineFault({
  name: 'drowsy',
  does: 'makes a server do its background work less often',
  inject: (pod: Pod) => setHz(pod, '2'),
  proof: async (pod) =>
    (await pod.exec(['valkey-cli', 'CONFIG', 'GET', 'hz'])).stdout.includes('2'),
  heal: (pod) => setHz(pod, '10'),
})

type Body = (
  faults: ScenarioFixtures['faults'],
  replica: Pod,
  other: Pod,
  database: ScenarioFixtures['database'],
) => Promise<unknown>

export const FAULT_BODIES: Readonly<Record<string, Body>> = {
  'cordon-zone': (faults, pod) => faults.cordonZone(pod.zone),
  'drain-zone': (faults, pod) => faults.drainZone(pod.zone),
  'drain-node': (faults, pod) => faults.drainNode(pod),
  'delete-pod': (_faults, pod) => pod.delete(),
  'kill-process': (faults, pod) => faults.killProcess(pod),
  'pause-process': (faults, pod) => faults.pauseProcess(pod),
  'stop-instance': (faults, pod) => faults.stopInstance(pod),
  'power-cut': (faults, pod) => faults.powerCut(pod),
  'out-of-service': async (faults, pod) => [
    await faults.powerCut(pod),
    await faults.outOfService(pod),
  ],
  'terminate-instance': (faults, pod) => faults.terminateInstance(pod, { outOfService: true }),
  'interrupt-instance': (faults, pod) => faults.interruptInstance(pod),
  'reboot-instance': (faults, pod) => faults.rebootInstance(pod),
  'detach-volume': (faults, pod) => faults.detachVolume(pod, { force: true }),
  'lose-volume': (faults, pod) => faults.loseVolume(pod),
  'restore-volume': async (faults, pod, _other, database) =>
    faults.restoreVolume(pod, await database.backUp(pod), pod.zone),
  'stall-volume': (faults, pod) => faults.stallVolume(pod),
  'slow-volume': (faults, pod) => faults.slowVolume(pod),
  'zone-outage': (faults, pod) => faults.zoneOutage(pod.zone),
  'two-zone-outage': (faults, pod, other) => faults.multiZoneOutage([pod.zone, other.zone]),
  'zone-partition': (faults, pod) => faults.partitionZone(pod.zone),
  'capacity-outage': (faults, pod) => faults.withoutCapacity(pod.zone),
  'zone-packet-loss': (faults, pod) => faults.degradeZone(pod.zone),
  'zone-link-cut': (faults, pod, other) => faults.cutBetween(pod.zone, other.zone),
  'zone-volume-stall': (faults, pod) => faults.stallZoneVolumes(pod.zone),
  'zone-delay': (faults, pod) => faults.delayZone(pod.zone),
  'zonal-shift': (faults, pod) => faults.shiftZone(pod.zone),
  'patch-object': (faults, pod) => faults.inject(drowsy, { target: pod }),
}
