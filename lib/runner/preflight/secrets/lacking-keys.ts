import { resourceOf } from '../../../cluster/kube/resource-of.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { listAt, recordAt, textsAt } from '../../../cluster/manifests/repository/fields.ts'
import type { DatabaseAccess } from '../../../base/model/database-access.ts'
import { PreflightError } from '../../../base/model/errors.ts'
import { type NeededObject, neededObjects } from './needed-secrets.ts'

/** The kinds whose pods a run waits for. */
const AWAITED = /^(StatefulSet|Deployment|Job|Pod)$/

const SETTINGS_HINT =
  'Name the keys that it has in zonefall.config.ts: usernameKey and passwordKey in credentials, or caKey, certKey and keyKey in tls.'

/**
 * Checks the Secrets and ConfigMaps that the manifests contain. `findNeeded` checks all others.
 *
 * @throws PreflightError for the first one that lacks a key that the settings or a pod ask for
 */
export function refuseLackingKeys(
  objects: readonly ManifestObject[],
  access: DatabaseAccess | undefined,
): void {
  for (const needed of neededObjects([], access)) refuseLacking(objects, needed, SETTINGS_HINT)
  for (const user of objects.filter(({ object }) => AWAITED.test(object.kind ?? ''))) {
    const { kind, metadata } = user.object
    const hint = `Add the key, or correct its name in the ${kind} ${metadata.name}.`
    for (const needed of neededObjects([user])) refuseLacking(objects, needed, hint)
  }
}

function refuseLacking(
  objects: readonly ManifestObject[],
  { kind, name, keys }: NeededObject,
  hint: string,
): void {
  const holders = objects.filter(
    ({ object }) => object.kind === kind && object.metadata.name === name,
  )
  const held = holders.flatMap(({ object }) =>
    ['data', 'stringData', 'binaryData'].flatMap((field) => Object.keys(recordAt(object, field))),
  )
  const lacking = keys.filter((key) => !held.includes(key))
  const [holder] = holders
  // An empty one is there for a controller to fill.
  if (!holder || held.length === 0 || lacking.length === 0 || mayBeWritten(objects, kind)) return
  throw new PreflightError(
    `${holder.origin}: ${kind} ${name} has no key ${lacking.join(' and no key ')}, only ${held.join(', ')}.`,
    { hint },
  )
}

/** Whether a role of the manifests lets a pod add keys to objects of this kind. */
function mayBeWritten(objects: readonly ManifestObject[], kind: string): boolean {
  const resources = new Set(['*', resourceOf(kind)])
  return objects
    .filter(({ object }) => /^(Cluster)?Role$/.test(object.kind ?? ''))
    .flatMap(({ object }) => listAt(object, 'rules'))
    .some(
      (rule) =>
        textsAt(rule, 'resources').some((resource) => resources.has(resource)) &&
        textsAt(rule, 'verbs').some((verb) => /^(\*|create|patch|update)$/.test(verb)),
    )
}
