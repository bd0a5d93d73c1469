import { driverOfVolume } from '../../cluster/kube/volume-source.ts'
import { PROXY_IMAGE } from '../../cluster/manifests/workload/database-sets.ts'
import type { Dependency } from '../../base/model/topology.ts'
import type { Database } from './databases.ts'
import { presentOf, replicasFix, sharedLabels } from './fixes.ts'
import { staysInSeveralZones } from './gathering.ts'
import { objectOf, type Part } from './parts.ts'
import { type Management, managementOf, partsOfOperator } from './management.ts'
import { placedPod } from './quorum.ts'
import type { Subject } from './rule.ts'
import { serviceMoversOf } from './service-movers.ts'

const DNS = /^(kube-dns|coredns)$/
const CSI_CONTROLLER = /^(csi-attacher|external-attacher|.*csi.*-controller)$/

type Found = Omit<Subject, 'topology'> & Pick<Database, 'system'>

/** The workloads that a database and its clients need beside its own pods. */
export function dependenciesOf(database: Found): Dependency[] {
  const dns = database.around
    .named(DNS)
    .filter(
      ({ name, shared }) => shared.namespace === 'kube-system' && !name.includes('autoscaler'),
    )
  const known = [
    ...operatorsOf(managementOf(database, database.around), database),
    ...failoverToolsOf(database),
  ]
  return [
    ...known,
    ...moversOf(database, known),
    ...proxiesOf(database),
    ...dependencyOn('dns', dns),
    ...csiControllersOf(database),
  ]
}

const ONLY_ONE_POD =
  'Keep its one pod, because it elects no leader. Check that Kubernetes can start that pod in another zone.'

/** The pods of the operator, if it is known whether a failover needs them. */
export function operatorsOf(
  management: Pick<Management, 'operator' | 'promotes'> | undefined,
  { namespace, around }: Pick<Found, 'namespace' | 'around'>,
): Dependency[] {
  if (management?.promotes === undefined) return []
  const role = management.promotes ? 'promoter' : 'operator'
  const parts = partsOfOperator(management, namespace, around).filter(
    ({ name }) => !/-(webhook|cert-controller)$/.test(name),
  )
  const advice = management.operator?.workload?.runsAlone ? { fix: ONLY_ONE_POD } : {}
  // Copies in different namespaces watch different databases, so none stands in for another.
  const found = [...Map.groupBy(parts, ({ shared }) => shared.namespace).values()].flatMap((copy) =>
    dependencyOn(role, copy, advice),
  )
  // In a cluster it must run somewhere, although it was not seen.
  return found.length > 0 || around.view.isPlanned ? found : [{ role, name: '', pods: [], fix: '' }]
}

/** A tool in the database's namespace that may promote a replica, where nothing else was seen to do so. */
function failoverToolsOf({ system, mode, namespace, around, proxies }: Found): Dependency[] {
  if (!system?.failoverTool || mode.decides !== 'unknown') return []
  const tools = around
    .named(system.failoverTool)
    .filter((part) => part.shared.namespace === namespace && !proxies.includes(part))
  return dependencyOn('promoter', tools)
}

/** After a failover, clients wait for whoever points their Service at the new primary. */
function moversOf(database: Found, known: readonly Dependency[]): Dependency[] {
  return serviceMoversOf(database)
    .filter((part) => known.every(({ object }) => object !== objectOf(part)))
    .flatMap((part) => dependencyOn('promoter', [part]))
}

function proxiesOf({ proxies, around, reading, isRedeployed }: Found): Dependency[] {
  // Workloads behind the same Services stand in for one another.
  const addressOf = ({ name, members }: Part): string =>
    around
      .servicesOf(members[0]?.pod ?? {})
      .map(({ metadata }) => metadata?.name)
      .join() || name
  return [...Map.groupBy(proxies, addressOf).values()].flatMap((parts) => {
    const fix = parts[0] && reading.fixes?.proxy?.(parts[0])
    const staysSpread = !isRedeployed || staysInSeveralZones(parts, around)
    const isKnown = parts.every(({ template }) =>
      PROXY_IMAGE.test(template.spec?.containers[0]?.image ?? ''),
    )
    return dependencyOn('proxy', parts, {
      staysSpread,
      ...(!isKnown && { mayBeBypassed: true }),
      ...(fix !== undefined && { fix }),
    })
  })
}

function csiControllersOf({ members, around }: Found): Dependency[] {
  const drivers = new Set(
    members.flatMap(({ volumes }) => volumes.flatMap((volume) => driverOfVolume(volume) ?? [])),
  )
  return [...drivers].flatMap((driver) => {
    // `ebs` of ebs.csi.aws.com is in ebs-csi-controller, `disk` in csi-azuredisk-controller.
    const word = driver.split('.').find((one) => one !== 'csi' && one !== 'driver') ?? driver
    const parts = around.named(CSI_CONTROLLER).filter((part) => objectOf(part).includes(word))
    return dependencyOn('csi-controller', parts)
  })
}

/** One dependency on workloads that stand in for one another; none without a workload. */
function dependencyOn(
  role: Dependency['role'],
  parts: readonly Part[],
  more: Partial<Dependency> = {},
): Dependency[] {
  const [first] = parts
  if (first === undefined) return []
  const { kind, name, members } = first
  const fix = replicasFix(`${kind} ${name}`, sharedLabels(members), presentOf(members))
  const pods = parts.flatMap((part) => part.members).map(placedPod)
  return [{ role, name, pods, fix, object: objectOf(first), ...more }]
}
