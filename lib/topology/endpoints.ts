import type { V1Service } from '@kubernetes/client-node'
import { isSubset } from '../manifests/workload/workload-schema.ts'
import type { Endpoint } from '../model/topology.ts'
import type { Layout } from './layout.ts'
import type { Member } from './parts.ts'
import { placedPod } from './quorum.ts'
import { labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'

/** Labels by which Kubernetes and operators name one pod. */
const POD_LABEL =
  /^(statefulset\.kubernetes\.io\/pod-name|apps\.kubernetes\.io\/pod-index|.*\/instanceName)$/

/** The Services that lead straight to servers. One for each pod is no address for clients, and is left out. */
export function endpointsOf(database: Layout, around: Surroundings): Endpoint[] {
  const { namespace, servers, electable } = database
  const links = servers.flatMap((member) =>
    (member.pod ? around.servicesOf(member.pod) : []).map((service) => ({
      member,
      service: service.metadata?.name ?? '',
      isPinned: namesPod(service) || namesLoneSet(service, member, database),
      // A server that never leads, such as one for reports, may have a Service of its own.
      isIntended: !namesPod(service) && !electable.includes(member),
    })),
  )
  const pinned = Map.groupBy(
    links.filter(({ isPinned }) => isPinned),
    ({ member }) => member,
  )
  const usual = Math.min(
    ...servers.flatMap((one) => (one.pod ? [pinned.get(one)?.length ?? 0] : [])),
  )
  const forClients = links.filter(
    ({ member, service, isPinned }) =>
      !isPinned ||
      ((pinned.get(member)?.length ?? 0) > usual && (usual === 0 || !/-\d+\b/.test(service))),
  )
  return [...Map.groupBy(forClients, ({ service }) => service)].map(([service, own]) => ({
    service,
    pods: own.map(({ member }) => placedPod(member)),
    isPinned: own.some(({ isPinned, isIntended }) => isPinned && !isIntended),
    object: `Service/${namespace}/${service}`,
  }))
}

export function namesPod({ spec }: V1Service): boolean {
  return Object.keys(spec?.selector ?? {}).some((key) => POD_LABEL.test(key))
}

/** Whether a Service selects only this server, by the labels in the template of its own StatefulSet. */
function namesLoneSet({ metadata, spec }: V1Service, member: Member, database: Layout): boolean {
  const { parts, servers } = database
  // An operator changes the selectors of its Services, and the servers use a headless one themselves.
  if (parts.length < 2 || metadata?.ownerReferences || spec?.clusterIP === 'None') return false
  const selected = parts.filter((part) => isSubset(spec?.selector ?? {}, labelsOf(part)))
  const [only, ...others] = selected
    .flatMap(({ members }) => members)
    .filter((one) => servers.includes(one))
  return (
    servers.length > 1 &&
    only === member &&
    others.length === 0 &&
    member.owner.kind === 'StatefulSet'
  )
}
