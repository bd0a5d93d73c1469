import {
  defineFault,
  type Pod,
  scenario,
  type ScenarioFixtures,
} from '../../../../fixtures/index.ts'
import {
  FAULT_NAMES,
  type FaultName,
  SICK_ZONE_FAULTS,
} from '../../../../lib/base/model/built-in-faults.ts'

const setHz = (pod: Pod, hz: string) => pod.exec(['valkey-cli', 'CONFIG', 'SET', 'hz', hz])
const drowsy = defineFault({
  name: 'drowsy',
  does: 'makes a server do its background work less often',
  inject: (pod: Pod) => setHz(pod, '2'),
  proof: async (pod) =>
    (await pod.exec(['valkey-cli', 'CONFIG', 'GET', 'hz'])).stdout.includes('2'),
  heal: (pod) => setHz(pod, '10'),
})

type Body = (faults: ScenarioFixtures['faults'], replica: Pod, other: Pod) => Promise<unknown>

/** The scenario of a fault without a line here is unknown, because it injects nothing. */
const BODIES: Partial<Record<FaultName, Body>> = {
  'cordon-zone': (faults, pod) => faults.cordonZone(pod.zone),
  'drain-zone': (faults, pod) => faults.drainZone(pod.zone),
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
  'reboot-instance': (faults, pod) => faults.rebootInstance(pod),
  'detach-volume': (faults, pod) => faults.detachVolume(pod, { force: true }),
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
  'patch-object': (faults, pod) => faults.inject(drowsy, { target: pod }),
}

for (const name of FAULT_NAMES) {
  const first = name === 'out-of-service' ? (['power-cut'] as const) : []
  scenario(
    name,
    { title: name, faults: [...first, name === 'patch-object' ? drowsy : name] },
    async ({ database, faults, expect }) => {
      const primary = await database.primary()
      const [replica, other] = (await database.pods()).filter((pod) => pod.name !== primary.name)
      const downUntilHeal = name === 'two-zone-outage' || SICK_ZONE_FAULTS.includes(name)
      const clients = await database.underLoad(
        async () => BODIES[name]?.(faults, replica!, other!),
        {
          downUntilHeal,
        },
      )
      await expect(clients).toHaveLostNothing()
      await expect(clients).toHaveBeenAvailable({ maxOutageMs: 90_000 })
    },
  )
}
