import type { V1Container, V1Pod } from '@kubernetes/client-node'
import type { Cluster } from '../../cluster/kube/client/cluster.ts'
import type { Loss } from '../../base/model/driver.ts'
import type { Fact } from '../../base/model/fact.ts'
import type { Hazard } from '../../base/model/hazards.ts'
import type { Severity } from '../../base/model/risk.ts'
import type { Configuration } from '../server-config/configuration.ts'
import type { Layout } from './layout.ts'
import type { Part } from './parts.ts'
import type { Surroundings } from './surroundings.ts'

/** How the objects of one system show where and how it keeps its data. */
export interface Storage {
  /** Matches the programs that start a server. */
  readonly program: RegExp
  /** Each of them must be on a persistent volume. */
  readonly directories: (server: StoringServer) => readonly DataDirectory[]
  /** The hazards that no other system has. */
  readonly hazards?: readonly Hazard[]
  /** The losses that the settings of a workload show, apart from those of its volumes. */
  readonly losses?: (
    server: StoringServer,
    database: Layout,
    around: Surroundings,
  ) => readonly ShownLoss[]
  /** Asks a running pod for the losses that the driver's connection doesn't show. */
  readonly ask?: (cluster: Cluster, pod: V1Pod, database: Layout) => Promise<readonly Loss[]>
}

/** The container of a workload that has the data. */
export interface StoringServer {
  readonly part: Part
  readonly container: V1Container
  /** Its image without the registry and the tag: `library/NAME` for one of Docker's own. */
  readonly repository: string
  /** Without the sidecars. */
  readonly config: Configuration
  /** The ConfigMaps that it uses, and that were not read. */
  readonly unread: readonly string[]
}

export interface DataDirectory {
  /** The values of the settings that name it. A value may be a list with commas. */
  readonly named: readonly Fact<string>[]
  /** Where this very image has it by default; undefined for an image that zonefall doesn't know. */
  readonly byDefault?: string | undefined
  /** Where other images have it. Without any, and without a default, only a setting makes this directory. */
  readonly usual?: readonly string[]
  /** A `VOLUME` of the image. It hides that folder of a volume that is mounted further up. */
  readonly imageVolume?: string | undefined
}

/** A loss that objects show. Whatever its severity in a survey is, a guard counts it. */
export interface ShownLoss extends Loss {
  readonly severity: Severity
}

/** The defaults of a directory, from its path in the images of each publisher, such as `library`. */
export function byPublisher(
  { repository }: Pick<StoringServer, 'repository'>,
  paths: Readonly<Record<string, string>>,
  ...others: readonly string[]
): Pick<DataDirectory, 'byDefault' | 'usual'> {
  const publisher = repository.split('/')[0]?.replace(/^bitnami.*/, 'bitnami')
  return {
    byDefault: Object.entries(paths).find(([name]) => name === publisher)?.[1],
    usual: [...Object.values(paths), ...others],
  }
}
