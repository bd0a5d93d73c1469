import type { ExistingDatabase } from '../../../base/model/existing-database.ts'
import { allOperatorObjects } from '../../../cluster/manifests/operator-objects.ts'
import { type NeededRight, neededRights, NEVER_REQUIRED } from './needed-rights.ts'

const READING = new Set(['get', 'list', 'watch'])

/** The rights of a run that deploys nothing. It can't delete a volume, or make a workload. */
export function rightsWithoutDeploying(makesNamespace: boolean): NeededRight[] {
  const changed = ['nodes', 'pods', 'pods/exec']
  if (makesNamespace) changed.push('namespaces', 'networkpolicies', 'secrets')
  return neededRights(makesNamespace).flatMap((right) => {
    const { resource, scope, isOptional } = right
    if (NEVER_REQUIRED.includes(right)) return [right]
    if (isOptional || resource === 'pods/portforward' || resource === 'pods/proxy') return []
    const mayChange = scope === 'records' || changed.includes(resource)
    const verbs = right.verbs.filter((verb) => mayChange || READING.has(verb))
    return verbs.length === 0 ? [] : [{ ...right, verbs }]
  })
}

/** The rights in the namespace of a running database. None of them changes a claim or a workload. */
export function databaseRights({
  makesSecret,
}: Pick<ExistingDatabase, 'makesSecret'>): NeededRight[] {
  return [
    ...allow('get list watch create delete', '', ['pods'], 'follow the database and run clients'),
    ...allow('get list create delete', '', ['configmaps'], 'give the clients their program'),
    ...allow(
      'get create',
      '',
      ['pods/exec', 'pods/portforward', 'pods/proxy'],
      'talk to the database and to the clients',
    ),
    ...allow('get', '', ['pods/log'], 'keep logs of what failed'),
    ...allow(makesSecret ? 'get list create delete' : 'get list', '', ['secrets'], 'log in'),
    ...allow('get list watch', '', ['persistentvolumeclaims'], 'follow the volumes'),
    ...allow('list watch', '', ['events'], 'see what Kubernetes says of the pods'),
    ...allow('get list', '', ['services'], 'find the way to the database'),
    ...allow('list', 'discovery.k8s.io', ['endpointslices'], 'find the way to the database'),
    ...allow('list', 'apps', ['statefulsets'], 'find the database'),
    ...allow('list', 'policy', ['poddisruptionbudgets'], 'name the risks of the database'),
    ...allOperatorObjects().flatMap(({ group, title, rights }) =>
      allow('get', group, rights?.read ?? [], `read the settings of ${title}`),
    ),
  ]
}

function allow(
  verbs: string,
  group: string,
  resources: readonly string[],
  purpose: string,
): NeededRight[] {
  return resources.map((resource) => ({
    group,
    resource,
    verbs: verbs.split(' '),
    scope: 'namespace',
    purpose,
  }))
}
