import { PreflightError } from '../../../base/model/errors.ts'
import { isRecord } from '../../../base/std/fields.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { textsIn } from '../without-nulls.ts'
import type { Container, FoundService, FoundSet } from './workload-schema.ts'
import { isSubset } from './selectors.ts'

/** Images that pass a database's protocol on. The name of the registry doesn't count. */
export const PROXY_IMAGE =
  /(?:router|proxysql|haproxy|maxscale|pgbouncer|pgcat|pgpool|odyssey)[^/]*$/

/** The StatefulSets of one database. */
export interface DatabaseSets {
  readonly sets: readonly FoundSet[]
  /** Whether all other sets are replicas of the first one. */
  readonly isLed: boolean
}

/**
 * Chooses the StatefulSets of the database. Manifests may also have others, such as a cache. If one
 * set has the primary and the others its replicas, the primary's comes first. The replicas know it by
 * a Service that leads only to it.
 *
 * @param configs the ConfigMaps and Secrets, because a script there may name the Service
 */
export function chooseSets(
  all: readonly FoundSet[],
  services: readonly FoundService[],
  databasePort: number,
  configs: readonly ManifestObject[] = [],
): DatabaseSets {
  const declaring = all.filter(({ spec: { template } }) =>
    template.spec.containers.some(
      (container) => declares(container, databasePort) && !PROXY_IMAGE.test(container.image ?? ''),
    ),
  )
  const sets = declaring.length === 0 ? all : declaring
  const primary = sets.find((set) => {
    const others = sets.filter((other) => other !== set)
    const names = services
      .filter(({ spec }) => selects(spec, set) && !others.some((other) => selects(spec, other)))
      .map(({ metadata }) => metadata.name)
    return others.length > 0 && others.every((other) => mentions(other, names, configs))
  })
  if (!primary) return { sets, isLed: false }
  return { sets: [primary, ...sets.filter((set) => set !== primary)], isLed: true }
}

function selects({ selector = {} }: FoundService['spec'], { spec }: FoundSet): boolean {
  return isSubset(selector, spec.template.metadata?.labels ?? {})
}

/**
 * Whether a variable, a command, a hook, or a ConfigMap or Secret of the pods names one of these hosts, alone
 * or as a part of a DNS name.
 */
function mentions(
  { spec: { template } }: FoundSet,
  hosts: readonly string[],
  configs: readonly ManifestObject[],
): boolean {
  const { containers, initContainers } = template.spec
  const own = [initContainers, containers]
    .flat()
    .filter(isRecord)
    .flatMap(({ command, args, env, lifecycle }) => {
      const values = [env].flat().map((one) => isRecord(one) && one['value'])
      return textsIn([command, args, lifecycle, values])
    })
  const names = textsIn(template.spec)
  const used = configs.filter(({ object }) => names.includes(object.metadata.name))
  const contents = used.map(({ object: { metadata: _metadata, ...content } }) => content)
  const texts = [...own, ...textsIn(contents)]
  return texts.some((text) => text.split(/[^\w-]+/).some((word) => hosts.includes(word)))
}

/** @throws PreflightError if it isn't clear which container of a pod template is the database */
export function containerFor(
  { origin, spec }: Pick<FoundSet, 'origin' | 'spec'>,
  databasePort: number,
): Container {
  const all = spec.template.spec.containers
  const own = all.filter(
    ({ image = '' }) => !PROXY_IMAGE.test(image) && !image.includes('exporter'),
  )
  const containers = own.length > 0 ? own : all
  const declaring = containers.filter((container) => declares(container, databasePort))
  // Kubernetes doesn't need declared ports; they are only information for people. If there is one
  // container, it is the database.
  const [container] = declaring.length === 0 && containers.length === 1 ? containers : declaring
  if (container && declaring.length <= 1) return container
  const names = containers.map(({ name }) => name).join(', ')
  throw new PreflightError(
    `${origin}: ${declaring.length === 0 ? 'no' : 'more than one'} container of the pod template declares containerPort ${databasePort}.`,
    { hint: `Declare it on the database's container; the template has ${names}.` },
  )
}

function declares({ ports }: Container, databasePort: number): boolean {
  return ports?.some(({ containerPort }) => containerPort === databasePort) ?? false
}
