import { execFile } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { promisify } from 'node:util'
import { PreflightError } from '../../../base/model/errors.ts'
import { isErrno } from '../../../base/std/errno.ts'
import { isRecord } from '../../../base/std/fields.ts'
import { slug } from '../../../base/std/ids.ts'
import { addPasswordsInMessage } from '../../../base/std/known-secrets.ts'
import { shellWord } from '../../../base/std/shell-word.ts'

export interface HelmOptions {
  /** Files; a later one overrides an earlier one. */
  readonly values?: readonly string[]
  readonly namespace?: string
  /** Of the release. Default: `releaseNameOf`. */
  readonly name?: string
  /** Such as `--set=NAME=VALUE`; these override the files. */
  readonly parameters?: readonly string[]
  /** Adds the chart's folder `crds`, as `helm install` does. */
  readonly withDefinitions?: true
  /** The kinds that the cluster will have besides those of Kubernetes. */
  readonly kinds?: readonly { readonly apiVersion: string; readonly kind: string }[]
}

/**
 * Kinds that every cluster has. Without a cluster, helm tells a chart only of API versions, so one that asks for
 * `policy/v1/PodDisruptionBudget` would leave out its budget.
 */
const BUILT_IN = Object.entries({
  v1: ['ConfigMap', 'PersistentVolumeClaim', 'Pod', 'Secret', 'Service', 'ServiceAccount'],
  'apps/v1': ['DaemonSet', 'Deployment', 'ReplicaSet', 'StatefulSet'],
  'autoscaling/v2': ['HorizontalPodAutoscaler'],
  'batch/v1': ['CronJob', 'Job'],
  'discovery.k8s.io/v1': ['EndpointSlice'],
  'networking.k8s.io/v1': ['Ingress', 'IngressClass', 'NetworkPolicy'],
  'policy/v1': ['PodDisruptionBudget'],
  'rbac.authorization.k8s.io/v1': ['ClusterRole', 'ClusterRoleBinding', 'Role', 'RoleBinding'],
  'scheduling.k8s.io/v1': ['PriorityClass'],
  'storage.k8s.io/v1': ['StorageClass'],
}).flatMap(([apiVersion, kinds]) => kinds.map((kind) => ({ apiVersion, kind })))

/** The lab stands in for these. */
const OF_CERT_MANAGER = ['Certificate', 'Issuer', 'ClusterIssuer'].map((kind) => ({
  apiVersion: 'cert-manager.io/v1',
  kind,
}))

const LIMIT_MS = 2 * 60_000

export function isChart(path: string): boolean {
  return existsSync(join(path, 'Chart.yaml'))
}

/** The name of the chart's folder. If that has no Latin letter or digit, the one in Chart.yaml. */
export function releaseNameOf(folder: string): string {
  const ofFolder = slug(basename(resolve(folder)), 40)
  if (ofFolder !== '') return ofFolder
  const [, name = ''] =
    /^name:([^#\n]*)/m.exec(readFileSync(join(folder, 'Chart.yaml'), 'utf8')) ?? []
  return slug(name, 40) || 'release'
}

/**
 * Renders a chart with the installed helm. A chart is told of cert-manager only if it fails without,
 * because its own way to make certificates needs no stand-in.
 *
 * @throws PreflightError with helm's message, or if there is no helm
 */
export async function renderChart(folder: string, options: HelmOptions): Promise<string> {
  const kinds = [...(options.kinds ?? []), ...OF_CERT_MANAGER]
  try {
    return await render(folder, options).catch((error: unknown) => {
      // Without an exit status, helm is missing or was killed, and the chart has refused nothing.
      if (!isRecord(error) || typeof error['code'] !== 'number') throw error
      return render(folder, { ...options, kinds })
    })
  } catch (error) {
    throw explain(error, folder)
  }
}

async function render(
  folder: string,
  {
    values = [],
    namespace = 'default',
    name,
    parameters = [],
    withDefinitions,
    kinds = [],
  }: HelmOptions,
): Promise<string> {
  const apis = new Set(
    [...BUILT_IN, ...kinds].flatMap(({ apiVersion, kind }) => [
      apiVersion,
      `${apiVersion}/${kind}`,
    ]),
  )
  const chart = resolve(folder)
  const files = values.map((file) => `--values=${resolve(file)}`)
  const args = [
    'template',
    name ?? releaseNameOf(chart),
    chart,
    `--namespace=${namespace}`,
    ...files,
    ...(withDefinitions ? ['--include-crds'] : []),
    ...Array.from(apis, (api) => `--api-versions=${api}`),
    ...parameters,
  ]
  return (await promisify(execFile)('helm', args, { timeout: LIMIT_MS, maxBuffer: 2 ** 28 })).stdout
}

function explain(error: unknown, folder: string): PreflightError {
  if (isErrno(error, 'ENOENT')) {
    return new PreflightError(`${folder} is a Helm chart, and there is no helm on the PATH.`, {
      hint: `Install helm, or render it elsewhere: helm template NAME ${shellWord(folder)} > rendered.yaml`,
    })
  }
  const { stderr, killed } = Object.assign({ stderr: '', killed: false }, error)
  addPasswordsInMessage(stderr)
  const why = killed ? `it took more than ${LIMIT_MS / 60_000} minutes.` : stderr.trim()
  return new PreflightError(`helm can't render ${folder}: ${why || String(error)}`)
}
