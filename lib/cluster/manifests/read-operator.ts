import { PreflightError } from '../../base/model/errors.ts'
import { adaptForTest } from './adapt/for-test.ts'
import { archivesIn } from './adapt/live-data.ts'
import { type Installation, isDefinition, isWorkload } from './given-operators.ts'
import type { ManifestObject } from './manifest-object.ts'
import { loadManifests, noObjectIn, parseManifests } from './manifests.ts'
import { type HelmOptions, isChart, renderChart } from './read/helm.ts'
import { mapStrings } from './transform/map-strings.ts'
import { refuseAll } from './obstacles.ts'

export interface OperatorSource extends Pick<HelmOptions, 'values' | 'namespace' | 'name'> {
  /** A file, folder, kustomization or Helm chart, or - for the standard input. */
  readonly path: string
}

/**
 * Reads the objects that install an operator.
 *
 * @param fallback the namespace, if neither the source nor its workloads name one
 * @throws PreflightError for input that can't be read or rendered, or that names a live archive
 */
export async function readOperator(
  source: OperatorSource & Pick<HelmOptions, 'kinds'>,
  fallback: string,
  tell: (notice: string) => void,
): Promise<Installation> {
  const { path } = source
  const read = await objectsOf({ namespace: fallback, ...source }, tell)
  if (read.length === 0) throw noObjectIn(path)
  const namespace = source.namespace ?? read.find(isWorkload)?.object.metadata.namespace ?? fallback
  const others = read.filter((one) => !isDefinition(one))
  // An operator must reach the API server, so its NetworkPolicies aren't narrowed as a database's are.
  const policies = others.filter(({ object }) => object.kind === 'NetworkPolicy')
  const { objects, changes } = adaptForTest(others.filter((one) => !policies.includes(one)))
  for (const change of changes) tell(`${path}: ${change}`)
  refuseAll(archivesIn(objects))
  return {
    path,
    namespace,
    objects: [...read.filter(isDefinition), ...policies, ...withBoundAccounts(objects, namespace)],
  }
}

async function objectsOf(
  { path, ...helm }: OperatorSource,
  tell: (notice: string) => void,
): Promise<ManifestObject[]> {
  if (/^[a-z]+:\/\//.test(path)) {
    throw new PreflightError('--operator takes no URL.', {
      hint: 'Download the manifests first, or the chart: helm pull --untar CHART',
    })
  }
  if (isChart(path)) {
    const text = await renderChart(path, { ...helm, withDefinitions: true })
    return parseManifests(text, `helm template ${path}`, tell)
  }
  if (helm.values)
    throw new PreflightError(
      `The setting operators has values for ${path}, which is no Helm chart.`,
    )
  return loadManifests(path === '-' ? '/dev/stdin' : path, tell)
}

/** A binding must name a namespace even if its account names none, so manifests have a placeholder there. */
function withBoundAccounts(
  objects: readonly ManifestObject[],
  namespace: string,
): ManifestObject[] {
  const accounts = new Set<unknown>(
    objects.flatMap(({ object: { kind, metadata } }) =>
      kind === 'ServiceAccount' && metadata.namespace === undefined ? metadata.name : [],
    ),
  )
  return objects.map(({ object, origin }) => ({
    origin,
    object: mapStrings(object, (text, { key, beside }) =>
      key === 'namespace' && beside['kind'] === 'ServiceAccount' && accounts.has(beside['name'])
        ? namespace
        : text,
    ),
  }))
}
