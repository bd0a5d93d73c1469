/** Workloads that keep data, but run no server that zonefall knows. */
import { imageOf } from '../server-config/pod-config.ts'
import { identify } from '../topology/catalog.ts'
import type { DiscoveredDatabase } from '../topology/discover.ts'
import { hasDataServer, mainContainers } from '../topology/which-system.ts'
import { reasonIn } from './reason.ts'

/** The annotation that excludes such a workload. Its value is the reason. */
export const NOT_A_DATABASE = 'zonefall.io/not-a-database'

/** Dashboards, monitoring, build servers and web servers. Any other image may be a database. */
const NO_DATABASE =
  /^(grafana(-oss|-enterprise)?|prometheus|alertmanager|pushgateway|(prometheus-config|configmap)-reload(er)?|k8s-sidecar|kibana|pgadmin4?|phpmyadmin|adminer|fluentd|fluent-bit|jenkins|nginx|httpd|traefik|wordpress)$/

export interface UnknownWorkload {
  /** Set if it has pods, and zonefall knows none of their servers. */
  readonly isUnknown?: true
  /** Why such a workload is no database. All its risks then count as accepted. */
  readonly notADatabase?: string
}

export function unknownWorkloadOf(
  { system, parts, members }: DiscoveredDatabase,
  annotations: ReadonlyMap<string, string>,
): UnknownWorkload {
  if (system || members.length === 0) return {}
  const containers = parts.flatMap(mainContainers)
  if (containers.some(({ image = '' }) => identify(image))) return {}
  const images = containers.map(imageOf)
  const hasVolume = members.some(
    ({ template, unboundClaims, volumes }) =>
      unboundClaims.length + volumes.length > 0 ||
      template.spec?.volumes?.some(
        (one) => one.persistentVolumeClaim ?? one.ephemeral ?? one.hostPath ?? one.nfs,
      ),
  )
  const isOther = images.length > 0 && images.every((image) => NO_DATABASE.test(image))
  const evident = isOther ? `It runs ${images[0]}.` : !hasVolume && 'It has no volume.'
  const reason =
    reasonIn(annotations.get(NOT_A_DATABASE)) ?? (!parts.some(hasDataServer) && evident)
  return { isUnknown: true, ...(reason && { notADatabase: reason }) }
}
