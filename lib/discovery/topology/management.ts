import type { V1ObjectMeta, V1OwnerReference, V1Pod } from '@kubernetes/client-node'
import { OPERATOR_LABEL } from '../../base/model/operator-label.ts'
import { prefer } from '../../base/std/prefer.ts'
import { isKubernetesOwn } from '../../cluster/manifests/without-nulls.ts'
import { allOperators } from './catalog.ts'
import type { Layout } from './layout.ts'
import type { Part } from './parts.ts'
import { pinningOf } from './pinned-service.ts'
import { labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'
import type { Operator } from './system.ts'

/** How an operator runs a database. */
export interface Management {
  /** Undefined for an operator that zonefall doesn't know. */
  readonly operator: Operator | undefined
  /** The kind of the custom object that owns the servers. Some operators set no owner. */
  readonly owner: Owner | undefined
  /** Whether clients reach a new primary only after the operator has acted. Undefined if that is unknown. */
  readonly promotes: boolean | undefined
}

export interface Owner {
  readonly group: string
  readonly kind: string
}

type Servers = Pick<Layout, 'namespace' | 'config' | 'servers' | 'parts'>

/** Custom kinds that only deploy or keep pods, whatever runs in them. */
const GENERAL_KIND =
  /^(StatefulSet|CloneSet|Rollout|DeploymentConfig|Application|HelmRelease|AppliedManifestWork)$/

/** Undefined if nothing shows an operator. */
export function managementOf(
  { namespace, config, servers, parts }: Servers,
  around: Surroundings,
): Management | undefined {
  const [owner] = parts.flatMap((part) => ownerOf(part, around) ?? [])
  const operator =
    allOperators().find(({ kinds }) => owner && kinds?.[`${owner.kind}.${owner.group}`]) ??
    allOperators().find(({ workload }) => workload?.manages(config))
  // Whoever elects the primary, clients then reach it only after the operator has acted.
  const repoints = servers.some(
    ({ pod }) => pod && around.servicesOf(pod).some((one) => pinningOf(one) === 'repointed'),
  )
  if (!owner && !operator && !repoints && markedFor(namespace, around).length === 0)
    return undefined
  return {
    operator,
    owner,
    promotes: repoints || (operator?.workload && operator.workload.promotes === true),
  }
}

function ownerOf({ kind, name, shared, members }: Part, around: Surroundings): Owner | undefined {
  const objects = [around.object(kind, shared.namespace, name), members[0]?.pod]
  const found = operatorsOwner(objects)
  return found && { kind: found.kind, group: found.apiVersion.split('/')[0] ?? '' }
}

/** The first owner of these objects that is an operator's object. */
export function operatorsOwner(
  objects: readonly ({ readonly metadata?: V1ObjectMeta } | undefined)[],
): V1OwnerReference | undefined {
  return objects
    .flatMap((object) => object?.metadata?.ownerReferences ?? [])
    .find((one) => !isKubernetesOwn(one.apiVersion) && !GENERAL_KIND.test(one.kind))
}

const marked = new WeakMap<Surroundings, Map<string | undefined, Part[]>>()

/** The workloads whose label says that the databases of this namespace need them. */
export function markedFor(namespace: string, around: Surroundings): readonly Part[] {
  const all =
    marked.get(around) ?? Map.groupBy(around.workloads, (part) => labelsOf(part)[OPERATOR_LABEL])
  marked.set(around, all)
  return all.get(namespace) ?? []
}

const defaultNames = new WeakMap<Operator, RegExp>()

/** Matches the name or the image of an operator's workloads. */
export function nameOfOperator(operator: Operator): RegExp {
  const name =
    operator.workload?.name ??
    defaultNames.get(operator) ??
    new RegExp(`^${operator.repository.split('/')[1]}(-operator)?$`)
  defaultNames.set(operator, name)
  return name
}

/** All workloads of a known operator, with those of its webhooks. A copy beside the database comes first. */
export function partsOfOperator(
  { operator }: Pick<Management, 'operator'>,
  namespace: string,
  around: Surroundings,
): Part[] {
  if (!operator) return []
  // The pods that it manages may have its image or name, too.
  const all = around
    .named(nameOfOperator(operator))
    .filter((part) => !operator.workload?.manages(around.configOf(part)))
    .filter((part) => !part.isStateful || !ownerOf(part, around))
  return [...prefer(all, ({ shared }) => shared.namespace === namespace)]
}

/** The server that an operator's Service for writes leads to. Clients use it as the primary, also if all take writes. */
export function repointedServer(
  { servers }: Pick<Layout, 'servers'>,
  around: Surroundings,
): Layout['servers'][number] | undefined {
  const isEntry = (pod: V1Pod): boolean =>
    around.servicesOf(pod).some((one) => pinningOf(one) === 'repointed')
  const [only, other] = servers.filter(({ pod }) => pod && isEntry(pod))
  return other ? undefined : only
}
