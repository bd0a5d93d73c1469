import type { Endpoint } from '../../base/model/topology.ts'
import type { Layout } from './layout.ts'
import { pinningOf } from './pinned-service.ts'
import { placedPod } from './quorum.ts'
import type { Surroundings } from './surroundings.ts'

/** The Services that lead straight to servers. One for each pod is no address for clients, and is left out. */
export function endpointsOf(database: Layout, around: Surroundings): Endpoint[] {
  const { namespace, servers } = database
  const links = servers.flatMap((member) =>
    (member.pod ? around.servicesOf(member.pod) : []).map((service) => ({
      member,
      service: service.metadata?.name ?? '',
      pinning: pinningOf(service, database),
    })),
  )
  const fixed = new Set(
    links.filter(({ pinning }) => pinning === 'pinned' || pinning === 'dedicated'),
  )
  const pinned = Map.groupBy(fixed, ({ member }) => member)
  const usual = Math.min(
    ...servers.flatMap((one) => (one.pod ? [pinned.get(one)?.length ?? 0] : [])),
  )
  const forClients = links.filter(
    (link) =>
      !fixed.has(link) ||
      ((pinned.get(link.member)?.length ?? 0) > usual &&
        (usual === 0 || !/-\d+\b/.test(link.service))),
  )
  return [...Map.groupBy(forClients, ({ service }) => service)].map(([service, own]) => ({
    service,
    pods: own.map(({ member }) => placedPod(member)),
    isPinned: own.some(({ pinning }) => pinning === 'pinned'),
    object: `Service/${namespace}/${service}`,
  }))
}
