import { resolve } from 'node:path'
import { z } from 'zod'
import { PreflightError } from '../../base/model/errors.ts'
import {
  type GivenOperators,
  type Installation,
  isDefinition,
  isWorkload,
} from '../../cluster/manifests/given-operators.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { isBuiltIn } from '../../cluster/manifests/read/known-fields.ts'
import { type OperatorSource, readOperator } from '../../cluster/manifests/read-operator.ts'
import { isDefinedIn } from '../../cluster/manifests/defined-kinds.ts'
import {
  isForCertManager,
  withTestCertificates,
} from '../../cluster/manifests/stand-ins/certificates.ts'
import { isForOperator } from '../../discovery/recognition/recognize.ts'
import type { TargetOptions } from './choose-target.ts'
import { readInventory } from './manifests.ts'
import { tellOnce } from './notices.ts'
import { rulesToCreate, unmetNeeds } from './operator-needs.ts'
import { refuseAll } from '../../cluster/manifests/obstacles.ts'

export interface OperatorFlags {
  /** The paths of `--operator`. */
  readonly operator?: readonly string[]
}

/**
 * Reads the operators of the flags, or else of the settings. The settings apply only to an operator's
 * database on the lab.
 *
 * @param manifests the user's, by setup
 * @throws PreflightError for flags that can't apply, and for operators that don't fit the database
 */
export async function chooseOperators(
  request: OperatorFlags & Pick<TargetOptions, 'target' | 'namespace' | 'settings'>,
  manifests: Readonly<Record<string, string>>,
): Promise<GivenOperators | undefined> {
  const { operator: paths = [], target, settings } = request
  const configured: readonly OperatorSource[] = settings?.operators ?? []
  if (paths.length > 0) refuseMisplacedFlag(target, Object.keys(manifests).length > 0)
  else if (target !== 'lab' || configured.length === 0) return undefined
  const inventories = await Promise.all(Object.values(manifests).map((path) => readInventory(path)))
  const databases = inventories.flatMap(
    ({ operator, objects }) => operator?.one ?? objects.filter(isForOperator),
  )
  if (paths.length === 0 && databases.length === 0) return undefined
  const flagged = paths.map(
    (path) => configured.find((one) => resolve(one.path) === resolve(path)) ?? { path },
  )
  const home = request.namespace ?? databases[0]?.object.metadata.namespace
  const installations: Installation[] = []
  for (const source of paths.length > 0 ? flagged : configured) {
    const kinds = servedKinds(installations.flatMap(({ objects }) => objects))
    const read = await readOperator({ ...source, kinds }, home ?? 'default', tellOnce)
    installations.push(await withCertificates(read, installations))
  }
  refuseIncomplete(installations, databases)
  for (const need of unmetNeeds(installations, inventories)) tellOnce(need)
  // Many operators watch only their own namespace.
  const last = installations.findLast(({ objects }) => objects.some(isWorkload))
  const beside = last?.objects.find(isWorkload)?.object.metadata.namespace ?? last?.namespace
  const mayShare = databases.length > 0 && beside !== 'kube-system'
  return {
    namespace: home ?? (mayShare ? beside : undefined) ?? 'default',
    databases,
    installations,
  }
}

/** A webhook gets a test certificate, unless cert-manager is installed before it. */
async function withCertificates(
  own: Installation,
  earlier: readonly Installation[],
): Promise<Installation> {
  const all = [...earlier, own].flatMap(({ objects }) => objects)
  if (own.objects.filter(isForCertManager).every(({ object }) => isDefinedIn(object, all)))
    return own
  const { objects, changes, obstacles = [] } = await withTestCertificates(own.objects)
  refuseAll(obstacles)
  return { ...own, objects, standIns: changes }
}

function refuseMisplacedFlag(target: string, hasManifests: boolean): void {
  if (target !== 'lab') {
    throw new PreflightError('--operator works only on the lab.', {
      hint: 'An operator changes a cluster for everybody. Omit --operator to use the one that the cluster has.',
    })
  }
  if (hasManifests) return
  throw new PreflightError('--operator needs the manifests of a database.', {
    hint: 'Add -f PATH. A database that already runs has its operator.',
  })
}

const definitionSchema = z.object({
  spec: z.object({
    group: z.string(),
    names: z.object({ kind: z.string() }),
    versions: z.array(z.object({ name: z.string(), served: z.boolean() })),
  }),
})

function refuseIncomplete(
  installations: readonly Installation[],
  databases: readonly ManifestObject[],
): void {
  const all = installations.flatMap(({ objects }) => objects)
  const paths = installations.map(({ path }) => path).join(', ')
  if (databases.length > 0 && !all.some(isWorkload)) {
    throw new PreflightError(`--operator: there is no Deployment or StatefulSet in ${paths}.`, {
      hint: 'Repeat --operator with the chart or the manifests of the operator itself.',
    })
  }
  const defined = servedKinds(all)
  const problems = [...all.filter(({ object }) => !isBuiltIn(object)), ...databases].flatMap(
    ({ object, origin }) => {
      const [group, version] = (object.apiVersion ?? '').split('/')
      const served = defined
        .filter(
          ({ apiVersion, kind }) => apiVersion.startsWith(`${group}/`) && kind === object.kind,
        )
        .map(({ apiVersion }) => apiVersion.split('/')[1])
      const what = `${origin}: ${object.kind} ${object.metadata.name}`
      if (served.some((one) => one === version)) return []
      if (served.length > 0)
        return `${what} has the version ${version}, but the operator serves only ${served.join(', ')}.`
      return all.some(mayDefineKinds)
        ? []
        : `${what} needs a CustomResourceDefinition of ${group}, which is not in ${paths}.`
    },
  )
  if (problems.length === 0) return
  throw new PreflightError(problems.join('\n'), {
    hint: 'Use the release of the operator that runs in production. Repeat --operator for each part, in the order of installation. Many operators have their definitions in a chart of their own.',
  })
}

/** Some operators register their kinds when they start. */
function mayDefineKinds(one: ManifestObject): boolean {
  const rules = rulesToCreate(one, 'apiextensions.k8s.io', 'customresourcedefinitions')
  return one.object.kind === 'ClusterRole' && rules.length > 0
}

/** The kinds that the definitions among these objects add to a cluster. */
function servedKinds(objects: readonly ManifestObject[]): { apiVersion: string; kind: string }[] {
  return objects
    .filter(isDefinition)
    .flatMap(({ object }) => definitionSchema.safeParse(object).data?.spec ?? [])
    .flatMap(({ group, names: { kind }, versions }) =>
      versions.flatMap(({ name, served }) =>
        served ? { apiVersion: `${group}/${name}`, kind } : [],
      ),
    )
}
