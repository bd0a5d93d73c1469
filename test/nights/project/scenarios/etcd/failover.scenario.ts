import { scenario } from 'zonefall'

/** The three faults of the smoke tier, with clients, on a database that starts in seconds. */
const needs = { zones: 3, capabilities: ['exec', 'ec2'] } as const

/** An election takes a few seconds, and a client may wait 5 s for a server that is gone. */
const LIMITS = { maxOutageMs: 20_000 }
const STEADY = { timeoutSeconds: 40 }

scenario(
  'cordon',
  {
    title: 'a deleted pod stays Pending while its zone is cordoned, and then returns',
    needs,
    faults: ['cordon-zone', 'delete-pod'],
  },
  async ({ zones, database, faults, expect }) => {
    const victim = podOf(await database.pods(), 'etcd-0')
    const clients = await database.clientsInEveryZone({ ratePerSecond: 10 })
    await clients.start()
    await clients.untilSteady()

    const cordon = await faults.cordonZone(victim.zone)
    await victim.delete()
    await expect(victim).toStayPending({ reasons: cordon.expectedReasons, holdSeconds: 10 })
    await clients.untilSteady(STEADY)

    await cordon.heal()
    await expect(victim).toReturn({ sameName: true, sameVolume: true })
    await expect(database).toBeHealthy()
    await clients.untilSteady()
    await clients.stop()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, LIMITS)
  },
)

const LOSSES = [
  { name: 'detach', fault: 'detach-volume', pod: 'etcd-1' },
  { name: 'terminate', fault: 'terminate-instance', pod: 'etcd-2' },
] as const

for (const { name, fault, pod } of LOSSES) {
  scenario(
    name,
    {
      title: `no acknowledged write is lost when ${fault} hits ${pod}`,
      needs,
      faults: [fault],
      skipIfRefused: true,
    },
    async ({ zones, database, faults, expect }) => {
      const victim = podOf(await database.pods(), pod)
      const others = zones.filter((zone) => zone.name !== victim.zone)
      await victim.watch()
      const clients = await database.clientsInEveryZone({ ratePerSecond: 10 })
      await clients.start()
      await clients.untilSteady()

      const loss = await (name === 'detach'
        ? faults.detachVolume(victim, { force: true })
        : faults.terminateInstance(victim, { outOfService: true }))
      await clients.untilSteady({ ...STEADY, zones: others })

      await loss.heal()
      await expect(victim).toReturn({ sameName: true, sameVolume: true })
      await expect(database).toBeHealthy()
      await clients.untilSteady({ zones: others })
      await clients.stop()
      await expect(clients).toHaveLostNothing()
      await expect(clients).toHaveBeenAvailableIn(others, LIMITS)
    },
  )
}

function podOf<Pod extends { readonly name: string }>(pods: readonly Pod[], name: string): Pod {
  const found = pods.find((pod) => pod.name === name)
  if (!found) throw new Error(`There is no pod ${name}.`)
  return found
}
