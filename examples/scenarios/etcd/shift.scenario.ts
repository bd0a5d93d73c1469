import { scenario } from 'zonefall'

/** A zone loses packets, and somebody shifts the cluster away from it. On EKS, the consent must name both faults. */
scenario(
  'sick-zone',
  {
    title: "clients are served while a follower's sick zone is shifted away",
    faults: ['zone-packet-loss', 'zonal-shift'],
    skipIfRefused: true,
    typicalSeconds: 150,
  },
  async ({ database, faults, expect }) => {
    const leader = await database.primary()
    const { zone } = (await database.pods()).find((pod) => pod.zone !== leader.zone) ?? leader
    const clients = await database.underLoad(async () => {
      await faults.degradeZone(zone)
      await faults.shiftZone(zone)
    })
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailable({ maxOutageMs: 60_000 })
  },
)
