import type { ManifestObject } from '../../kube/manifests.ts'
import { isBuiltIn } from '../../kube/known-fields.ts'
import { imagesIn } from '../../kube/pulls.ts'
import { findWorkload, onlySet, setNames, tracesOf, type Workload } from '../../kube/workload.ts'
import type { DatabaseFacts } from '../../model/database-facts.ts'
import { PreflightError } from '../../model/errors.ts'
import { madeByCloudNativePg, postgresqlFacts } from '../postgresql/facts.ts'
import { DATABASES } from '../registry/facts.ts'

const all: readonly DatabaseFacts[] = Object.values(DATABASES)

/** What each operator makes from its object in manifests, by the object's kind and API group. */
const MADE_BY_OPERATORS: Readonly<Record<string, (one: ManifestObject) => ManifestObject[]>> = {
  [`${postgresqlFacts.operator.kind}.${postgresqlFacts.operator.group}`]: madeByCloudNativePg,
}

function makerOf({ object: { apiVersion = '', kind } }: ManifestObject) {
  return MADE_BY_OPERATORS[`${kind}.${apiVersion.split('/')[0]}`]
}

/** Whether an operator that zonefall knows makes pods from this object. */
export function isForOperator(one: ManifestObject): boolean {
  return makerOf(one) !== undefined
}

/** What the lab must have for manifests: their images, and the databases with an operator. */
export function neededOnLab(objects: readonly ManifestObject[]): string[] {
  const isMade = objects.some((one) => isForOperator(one))
  return [...imagesIn(objects), ...(isMade ? [postgresqlFacts.name] : [])]
}

/**
 * The manifests with the StatefulSets and Services that operators will make, in place of the objects
 * that they make them from. It is only for reading: an operator may make its pods without a
 * StatefulSet.
 */
export function withOperatorsWork(objects: readonly ManifestObject[]): ManifestObject[] {
  return objects.flatMap((one) => makerOf(one)?.(one) ?? [one])
}

type WorkloadFacts = Pick<DatabaseFacts, 'port' | 'operator' | 'title' | 'lookalike'>

/** Kinds that make pods without an operator. */
const MAKES_PODS = /^(StatefulSet|Deployment|DaemonSet|ReplicaSet|Pod)$/

/**
 * If nothing in the manifests makes pods, an operator must do that from an object of its own kind.
 *
 * @throws PreflightError that names this object, if zonefall doesn't know its operator
 */
function refuseUnknownOperators(objects: readonly ManifestObject[]): void {
  if (objects.some((one) => isForOperator(one) || MAKES_PODS.test(one.object.kind ?? ''))) return
  const own = objects.find(({ object }) => !isBuiltIn(object))
  if (!own) return
  const { kind, apiVersion, metadata } = own.object
  throw new PreflightError(
    `${own.origin}: ${kind} ${metadata.name} (${apiVersion}) needs an operator that zonefall doesn't support.`,
    {
      hint: `To check the database where it runs now: npx zonefall survey --context NAME. A run needs a StatefulSet, or a ${postgresqlFacts.operator.kind} of ${postgresqlFacts.operator.title}.`,
    },
  )
}

/**
 * Finds a database's workload in its manifests; see `findWorkload`.
 *
 * @throws PreflightError, also for a database without the operator that zonefall needs, and for one
 *   that only looks like the right one
 */
export function workloadOf(
  objects: readonly ManifestObject[],
  { port, operator, title, lookalike }: WorkloadFacts,
  defaultNamespace?: string,
): Workload {
  refuseUnknownOperators(objects)
  if (operator && !objects.some((one) => isForOperator(one))) {
    throw new PreflightError(
      `${title} is supported only with ${operator.title}, and the manifests have no ${operator.kind} of ${operator.group}.`,
      {
        hint: `${operator.title} promotes a standby when the primary is lost. Without that, nobody can write.`,
      },
    )
  }
  const found = findWorkload(withOperatorsWork(objects), port, defaultNamespace)
  if (lookalike && lookalike.image.test(found.image ?? '')) {
    throw new PreflightError(
      `The image ${found.image} is ${lookalike.title}, which zonefall doesn't support: ${lookalike.why}.`,
      { hint: `Give manifests with an image of ${title}.` },
    )
  }
  return operator ? { ...found, owner: operator.kind } : found
}

/**
 * Recognizes the database in manifests by its port, or by its name in the name of the image.
 *
 * @param setup the name that the user gave them, if any
 * @throws PreflightError if the manifests fit no database, or several
 */
export function recognize(objects: readonly ManifestObject[], setup?: string): DatabaseFacts {
  refuseUnknownOperators(objects)
  const { ports, images } = tracesOf(withOperatorsWork(objects))
  const byPort = all.filter(({ port }) => ports.includes(port))
  const byImage = all.filter(({ name }) => images.some((image) => image.includes(name)))
  const both = byPort.filter((database) => byImage.includes(database))
  const found = [both, byPort, byImage].find(({ length }) => length === 1)
  if (found?.[0]) return found[0]
  const known = all.map(({ title, port }) => `${title} (port ${port})`).join(' and ')
  const how =
    setup === undefined
      ? `--manifests ${all.map(({ name }) => `${name}=PATH`).join(' or ')}`
      : `set databases.${setup}.database to ${all.map(({ name }) => name).join(' or ')}`
  throw new PreflightError(
    `zonefall can't recognize the database in the manifests. Images: ${images.join(', ') || 'none'}. Ports: ${ports.join(', ') || 'none'}.`,
    {
      hint: `It supports ${known}. If the manifests are for one of these, name it: ${how}`,
    },
  )
}

/** @throws PreflightError when there are not enough pods for any scenario, or too many StatefulSets */
export function refuseUnfit(
  workload: Pick<Workload, 'sets' | 'replicas' | 'isLed'>,
  { title, isOneSet, fewestReplicas: { count, why } }: DatabaseFacts,
): void {
  if (isOneSet === true && !workload.isLed) onlySet(workload, title)
  const { replicas } = workload
  if (replicas >= count) return
  const asked = replicas === 1 ? 'one replica, as without spec.replicas,' : `${replicas} replicas,`
  throw new PreflightError(`${title} has ${asked} but ${why}.`, {
    hint: `Raise spec.replicas of ${setNames(workload)}.`,
  })
}
