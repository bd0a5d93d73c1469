import type { V1Container, V1Volume } from '@kubernetes/client-node'
import { mountsOf } from '../../../cluster/kube/mounts.ts'
import type { Configuration } from '../../server-config/configuration.ts'
import { repositoryOf } from '../../server-config/ignored-variables.ts'
import { prefer } from '../../../base/std/prefer.ts'
import { identify } from '../../topology/catalog.ts'
import type { DiscoveredDatabase } from '../../topology/discover.ts'
import type { Part } from '../../topology/parts.ts'
import { configMapsOf } from '../../topology/settings.ts'
import type { StoringServer } from '../../topology/storage.ts'
import type { Surroundings } from '../../topology/surroundings.ts'
import { workloadRoles } from '../../topology/workload-roles.ts'

/** One server for each workload with data. A program that is no known database has none. */
export function storingServers(database: DiscoveredDatabase): StoringServer[] {
  const { namespace, around, proxies } = database
  return workloadRoles(database, new Set(proxies)).servers.flatMap((part) => {
    const container = part.members[0] && serverContainer(part, database)
    if (!container) return []
    const config = configOf(container, part, around)
    const unread = configMapsFor(container, part).filter(
      (name) => !around.object('ConfigMap', namespace, name),
    )
    return [{ part, container, repository: repositoryOf(container), config, unread }]
  })
}

/** The volumes of a workload's pods, without those that a claim template replaces. */
export function volumesOf(
  { kind, name, shared, template }: Part,
  { view }: Surroundings,
): V1Volume[] {
  const { volumes = [] } = template.spec ?? {}
  if (kind !== 'StatefulSet' || volumes.length === 0) return volumes
  const set = view.sets.find(
    ({ metadata }) => metadata?.name === name && metadata.namespace === shared.namespace,
  )
  const claims = (set?.spec?.volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.name)
  return volumes.filter((volume) => !claims.includes(volume.name))
}

function serverContainer(
  part: Part,
  { system, around }: DiscoveredDatabase,
): V1Container | undefined {
  const all = part.template.spec?.containers ?? []
  const isKnown = ({ image = '' }: V1Container): boolean => identify(image)?.product !== undefined
  // Some of the products that zonefall only names are gateways, which keep no data.
  if (!system) return all.slice(0, 1).find(({ image = '' }) => identify(image)?.product?.keepsData)
  const wishes: readonly ((one: V1Container) => boolean)[] = [
    isKnown,
    ({ ports = [] }) =>
      ports.some(({ containerPort }) => containerPort === system.definition?.port),
    (one) => mountsOf(one, volumesOf(part, around)).some(({ passing }) => passing === undefined),
    // A watcher may have the same image and the same volume.
    (one) => configOf(one, part, around).runs(system.storage?.program ?? /^/) !== undefined,
  ]
  return wishes.reduce<readonly V1Container[]>(
    (left, wish) => (left[1] ? prefer(left, wish) : left),
    all,
  )[0]
}

function configOf(container: V1Container, part: Part, around: Surroundings): Configuration {
  const { metadata = {}, spec } = part.template
  const template = { metadata, spec: Object.assign({}, spec, { containers: [container] }) }
  return around.configOf(spec?.containers.length === 1 ? part : { ...part, template })
}

/** An init container may copy a file for the server. A sidecar's files say nothing about it. */
function configMapsFor(server: V1Container, { template: { spec } }: Part): string[] {
  const preparing = (spec?.initContainers ?? []).filter((one) => one.restartPolicy !== 'Always')
  const mounts = [server, ...preparing].flatMap(({ volumeMounts = [] }) => volumeMounts)
  const volumes = (spec?.volumes ?? []).filter(({ name }) =>
    mounts.some((one) => one.name === name),
  )
  return configMapsOf({ spec: { containers: [server], volumes } })
}
