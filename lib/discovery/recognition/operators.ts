import { isKubernetesOwn } from '../../cluster/manifests/without-nulls.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { allOperators, allSystems, resourceOf } from '../topology/catalog.ts'
import type { ServerContainer } from './servers.ts'

/** An object from which an operator makes the database, in a way that zonefall can't foresee. */
export interface ForeignOperator {
  readonly one: ManifestObject
  /** Of the operator, as a part of a sentence. */
  readonly title: string
  /** A name that `productOf` knows; absent for an unknown kind. */
  readonly product?: string
  /** Where the operator's instructions are. */
  readonly install?: string
}

/** Objects that stand beside a database, and make none. */
const ACCESSORY =
  /(Secret|Store|Certificate|Issuer|Monitor|Rule|Policy|Route|User|Grant|Backup|Config|Catalog|Pooler|Definition)$/

/** Undefined if the manifests show the database's pods, or have no object for an operator. */
export function operatorAmong(
  objects: readonly ManifestObject[],
  servers: readonly ServerContainer[],
): ForeignOperator | undefined {
  if (objects.some(({ object }) => resourceOf(object)?.makesServers)) return undefined
  const found = objects
    .filter(
      ({ object }) => !isKubernetesOwn(object.apiVersion) && !ACCESSORY.test(object.kind ?? ''),
    )
    .map(describe)
  if (found.length === 0) return undefined
  // A pod with the server's image but without a port is a client.
  const sets = servers.filter(
    ({ part, database, ports }) =>
      part.kind === 'StatefulSet' || (database !== undefined && ports.length > 0),
  )
  if (sets.some(({ database, product }) => database && !product?.isAuxiliary)) return undefined
  const known = found.find(({ install }) => install !== undefined)
  if (known || sets.length > 0) return known
  return found.find(({ product }) => product !== undefined) ?? found[0]
}

function describe(one: ManifestObject): ForeignOperator {
  const { kind = '', apiVersion = '' } = one.object
  const [group] = apiVersion.split('/')
  const name = `${kind}.${group}`
  const { repository, kinds } = allOperators().find((known) => known.kinds?.[name]) ?? {}
  const product =
    kinds?.[name] ??
    allSystems()
      .flatMap(({ products }) => products.flatMap(({ word }) => word ?? []))
      .filter((word) => name.toLowerCase().includes(word))
      .toSorted((a, b) => name.toLowerCase().indexOf(a) - name.toLowerCase().indexOf(b))[0]
  return {
    one,
    title: repository === undefined ? `the operator of ${group}` : `the operator ${repository}`,
    ...(product !== undefined && { product }),
    ...(repository !== undefined && { install: `https://github.com/${repository}` }),
  }
}

/** The error for a target that doesn't have the kind. */
export function missingOperator(
  { one: { object, origin }, title, install }: ForeignOperator,
  where: 'lab' | 'cluster',
): PreflightError {
  const { name, namespace = 'NAMESPACE' } = object.metadata
  const source = install === undefined ? '' : ` (${install})`
  const onLab = 'npx zonefall run -f PATH --operator ./operator-chart'
  const first =
    where === 'lab'
      ? `Give the operator's chart or manifests${source}: ${onLab}`
      : `Install the operator for all namespaces${source}, or let a run install it on the lab: ${onLab}`
  return new PreflightError(
    `${origin}: ${object.kind} ${name} needs ${title}, which the ${where} doesn't have.`,
    {
      hint: `${first}\n  Or test the database where it runs: npx zonefall run --existing ${namespace}/${name} --target kubeconfig --context NAME`,
    },
  )
}
