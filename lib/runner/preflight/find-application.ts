import type { V1Pod, V1Service } from '@kubernetes/client-node'
import { type Cluster, explainApiError, orAbsent } from '../../cluster/kube/client/cluster.ts'
import { selectorText } from '../../cluster/manifests/workload/selectors.ts'
import {
  type ApplicationRequests,
  type ApplicationUrl,
  parseApplicationUrl,
} from '../../base/model/application.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { RUN_LABEL } from '../../base/model/run-label.ts'
import { CONSENT, EDIT_CONSENT } from '../../base/model/safety-rules.ts'
import { judgeLists, namesIn } from './consent-lists.ts'

/** The database that an application belongs to. */
export interface ApplicationPlace {
  /** That of the database and the clients. */
  readonly namespace: string
  /** The run that has deployed the database; absent if it was running before. */
  readonly runId?: string
  /** The lab needs no consent. */
  readonly isLab: boolean
}

/** A Service that the run may call. */
export interface FoundApplication {
  /** `NAMESPACE/SERVICE` */
  readonly name: string
  readonly host: string
  readonly port: number
  readonly pods: readonly V1Pod[]
}

/**
 * Finds the Service of the setting `application`. It must be one that the run has made, or one that
 * the consent names, and lead only to pods.
 *
 * @throws PreflightError if the run may not call it
 */
export async function findApplication(
  cluster: Cluster,
  application: ApplicationRequests,
  place: ApplicationPlace,
): Promise<FoundApplication> {
  const { runId } = place
  const url = runId === undefined ? urlOf(application) : ownUrlOf(application)
  const { service, namespace = place.namespace, port } = url
  const name = `${namespace}/${service}`
  if (runId === undefined) {
    refuseLastingData(application)
    if (!place.isLab) await requireConsent(cluster, name)
  }
  const found = await explained(
    `the Service ${name}`,
    orAbsent(cluster.core.readNamespacedService({ namespace, name: service })),
  )
  if (!found) throw new PreflightError(`There is no Service ${name} for ${application.url}.`)
  // An operator's Services have no label of the run, but they are in its own namespace.
  const isOwn = (id: string): boolean =>
    found.metadata?.labels?.[RUN_LABEL] === id || namespace.includes(id)
  if (runId !== undefined && !isOwn(runId)) throw notInManifests(url)
  const labelSelector = selectorText(selectorOf(found, url))
  const { items: pods } = await explained(
    `the pods of the Service ${name}`,
    cluster.core.listNamespacedPod({ namespace, labelSelector }),
  )
  return { name, host: `${service}.${namespace}.svc.cluster.local`, port, pods }
}

/** The URL of an application that the run deploys. @throws PreflightError if it has a namespace */
export function ownUrlOf(application: ApplicationRequests): ApplicationUrl {
  const url = urlOf(application)
  if (url.namespace === undefined) return url
  throw new PreflightError(
    `The application ${application.url} names a namespace, but the run deploys into its own.`,
    { hint: `Name only a Service of the manifests, such as ${url.service}.` },
  )
}

export function notInManifests({ service }: ApplicationUrl): PreflightError {
  return new PreflightError(`The manifests have no Service ${service} for the application.`, {
    hint: 'Add the application and its Service to the manifests of its database.',
  })
}

/** @throws PreflightError if the Service lacks the port, or may lead out of the cluster */
export function selectorOf(
  { spec }: Pick<V1Service, 'spec'>,
  { service, port }: ApplicationUrl,
): Readonly<Record<string, string>> {
  const { type, selector = {}, ports = [] } = spec ?? {}
  if (type === 'ExternalName' || Object.keys(selector).length === 0) {
    throw new PreflightError(
      `The application's Service ${service} selects no pods, so it may lead out of the cluster.`,
      { hint: 'Name a Service with a selector.' },
    )
  }
  const known = ports.filter(({ protocol = 'TCP' }) => protocol === 'TCP').map((one) => one.port)
  if (known.includes(port)) return selector
  throw new PreflightError(
    `The application's Service ${service} has no port ${port}, only ${known.join(', ') || 'none'}.`,
    { hint: 'Correct the port in application.url.' },
  )
}

function urlOf({ url }: ApplicationRequests): ApplicationUrl {
  const parsed = parseApplicationUrl(url)
  if (parsed) return parsed
  throw new PreflightError(`The application ${url} is not a Service.`)
}

function refuseLastingData({ url, write, remove }: ApplicationRequests): void {
  if (write === undefined || remove !== undefined) return
  throw new PreflightError(`The test data would stay in the application ${url}.`, {
    hint: "A running database needs application.remove, such as 'DELETE /probe/{run}'. Or leave out write.",
  })
}

async function requireConsent({ core }: Cluster, name: string): Promise<void> {
  const consent = await orAbsent(
    core.readNamespacedConfigMap({ namespace: CONSENT.namespace, name: CONSENT.name }),
  )
  const data = consent?.data ?? {}
  const refusal = judgeLists(data)
  if (refusal) throw new PreflightError(refusal.text, { hint: refusal.todo })
  if (namesIn(data, 'applications').includes(name)) return
  throw new PreflightError(`The consent does not name the application ${name}.`, {
    hint: `If its owner agrees, add ${name} to "applications": ${EDIT_CONSENT}`,
  })
}

function explained<T>(what: string, reading: Promise<T>): Promise<T> {
  return reading.catch((cause: unknown) => {
    throw new PreflightError(`The run can't read ${what}: ${explainApiError(cause)}`, {
      cause,
      hint: "It needs the permissions to get Services and to list pods in the application's namespace.",
    })
  })
}
