import type { Placed } from '../../base/model/database-definition.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import { listOf } from '../../base/std/list-of.ts'

/** The database's pods that have a zone. One without a node has that of its volume. */
export async function placedServers(deployment: Deployment): Promise<Placed[]> {
  return (await deployment.placements()).flatMap(({ pod, volumes, zone = volumes[0]?.zones[0] }) =>
    zone === undefined ? [] : [{ pod, zone }],
  )
}

export function outside(zone: string, pods: readonly Placed[]): Placed[] {
  return pods.filter((one) => one.zone !== zone)
}

/** `db-0 and db-1` */
export function namesOf(pods: readonly Pick<Placed, 'pod'>[]): string {
  return listOf(pods.map(({ pod }) => pod))
}
