import type { KubernetesObject, V1PolicyRule, V1Role, V1RoleBinding } from '@kubernetes/client-node'
import { maySelect } from '../../cluster/manifests/workload/selectors.ts'
import { systemOfImage } from './catalog.ts'
import type { Part } from './parts.ts'
import type { Subject } from './rule.ts'
import { labelsOf } from './settings.ts'

type Found = Pick<Subject, 'namespace' | 'name' | 'parts' | 'servers' | 'around'>

/**
 * The workloads that may point a Service of the database at another server, as far as roles in files show it.
 * Many controllers have that right for the Services that they create, or for a whole cluster. Those
 * count only if they name the database.
 */
export function serviceMoversOf({ namespace, name, parts, servers, around }: Found): Part[] {
  const { details = [], services = [] } = around.view
  const roleBindings = details.filter(isBinding)
  if (roleBindings.length === 0) return []
  const addresses = services
    .filter(({ metadata, spec }) => metadata?.namespace === namespace && spec?.clusterIP !== 'None')
    .filter(({ spec }) => servers.some((one) => maySelect(spec?.selector ?? {}, labelsOf(one))))
    .map(({ metadata }) => metadata?.name ?? '')
  if (addresses.length === 0) return []
  const namesDatabase = (part: Part): boolean => {
    const words = `-${`${part.name} ${around.configOf(part).text}`.replaceAll(/[^a-z0-9]+/g, '-')}-`
    return [name, ...addresses].some((one) => words.includes(`-${one}-`))
  }
  const movers = roleBindings.flatMap((binding) => {
    const isLocal = binding.kind === 'RoleBinding'
    if (isLocal && binding.metadata?.namespace !== namespace) return []
    const rules = rulesOf(binding, details).filter(
      ({ apiGroups, resources, resourceNames = [] }) =>
        hasAny(apiGroups, '') &&
        hasAny(resources, 'services') &&
        (resourceNames.length === 0 || resourceNames.some((one) => addresses.includes(one))),
    )
    const changing = rules.filter(({ verbs }) => hasAny(verbs, 'patch', 'update'))
    if (changing.length === 0) return []
    const isNarrow =
      changing.some(({ resourceNames = [] }) => resourceNames.length > 0) ||
      (isLocal && !rules.some(({ verbs }) => hasAny(verbs, 'create')))
    const holders = around.workloads.filter((part) => isBound(binding, part))
    // Where the servers have the right, other pods may only share their account.
    const isOfServers = holders.some((part) => parts.includes(part) || isDatabase(part))
    return holders
      .filter((part) => !parts.includes(part) && !isDatabase(part))
      .filter((part) => (isOfServers ? MOVER.test(part.name) : isNarrow || namesDatabase(part)))
  })
  return [...new Set(movers)]
}

const MOVER = /controller|operator|failover|manager|watcher/

function isBinding(object: KubernetesObject): object is V1RoleBinding {
  return 'roleRef' in object
}

function isDatabase({ isStateful, template }: Part): boolean {
  return isStateful && (template.spec?.containers ?? []).some((one) => systemOfImage(one))
}

/** The ClusterRoles of every cluster that may change Services. */
const EDITORS: ReadonlySet<string> = new Set(['edit', 'admin', 'cluster-admin'])

function rulesOf({ metadata, roleRef }: V1RoleBinding, roles: readonly V1Role[]): V1PolicyRule[] {
  const isGlobal = roleRef.kind === 'ClusterRole'
  if (isGlobal && EDITORS.has(roleRef.name))
    return [{ apiGroups: [''], resources: ['services'], verbs: ['*'] }]
  return roles
    .filter((role) => role.kind === roleRef.kind && role.metadata?.name === roleRef.name)
    .filter((role) => isGlobal || role.metadata?.namespace === metadata?.namespace)
    .flatMap(({ rules = [] }) => rules)
}

function isBound({ metadata, subjects = [] }: V1RoleBinding, { shared, template }: Part): boolean {
  const account = template.spec?.serviceAccountName ?? template.spec?.serviceAccount ?? 'default'
  return subjects.some(
    ({ kind, name, namespace }) =>
      kind === 'ServiceAccount' &&
      name === account &&
      // Files often name a namespace only here, and get theirs when they are applied.
      [namespace, metadata?.namespace].includes(shared.namespace),
  )
}

function hasAny(granted: readonly string[] | undefined, ...wanted: readonly string[]): boolean {
  return granted?.some((one) => one === '*' || wanted.includes(one)) ?? false
}
