/** Turns the outlines of an operator's object into databases that the rules about places can judge. */
import { NO_VOLUME } from '../../base/model/hazards.ts'
import type { Dependency } from '../../base/model/topology.ts'
import { isZoneKey } from '../../cluster/kube/volume-affinity.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { isPinned } from '../topology/allowed-zones.ts'
import { identify } from '../topology/catalog.ts'
import { operatorsOf } from '../topology/dependencies.ts'
import { discover, type DiscoveredDatabase } from '../topology/discover.ts'
import { asStatefulSet, foreseenPods } from '../topology/foreseen-pods.ts'
import { staysInSeveralZones } from '../topology/gathering.ts'
import type { Outline, PodGroup, ProxyOutline } from '../topology/outline.ts'
import type { Outlook } from '../topology/outlook.ts'
import { placedPod } from '../topology/quorum.ts'
import type { Rule } from '../topology/rule.ts'
import { viewOfObjects } from '../topology/view-of-objects.ts'
import { withSettingsOf } from './operator-settings.ts'

const ONLY_PLACES =
  'Its operator decides how its servers replicate and fail over. Survey the cluster where it runs, or test it with run --operator.'

export interface Outlined {
  /** Whether the zones of all its pods can be foreseen. */
  readonly isPlaced: boolean
  readonly title: string | undefined
  /** An outline never gives "no risk found". Undefined if nothing was read. */
  readonly doubt: string | undefined
  readonly parts: readonly {
    readonly subject: DiscoveredDatabase
    readonly applies: (rule: Rule) => boolean
  }[]
  readonly ofSettings: Outlined['parts']
}

/** Undefined unless the database is the object of a known operator in manifests. */
export function outlinedOf({
  kind,
  name,
  namespace,
  around,
}: DiscoveredDatabase): Outlined | undefined {
  const { objects = [], zones } = around.view.written ?? {}
  const all = objects.map((one) => one.object)
  const object = all.find(
    (one) =>
      one.kind === kind && one.metadata.name === name && one.metadata.namespace === namespace,
  )
  const foreseen = object && foreseenPods(object, all)
  if (!foreseen) return undefined
  const { product, operator, outlines, problem } = foreseen
  const promotes = operator?.workload && operator.workload.promotes === true
  const ofOperator = operatorsOf({ operator, promotes }, { namespace, around })
  const storage = objects.filter((one) => one.object.kind === 'StorageClass')
  const annotations = Object.fromEntries(
    Object.entries(object.metadata.annotations ?? {}).filter(
      ([, text]) => typeof text === 'string',
    ),
  )
  const place = (outline: Outline, named: string): DiscoveredDatabase[] => {
    const groups = new Map(
      outline.groups.filter(({ count }) => count > 0).map((group, at) => [`${name}-${at}`, group]),
    )
    const sets = Array.from(groups, ([set, group]): ManifestObject => ({
      object: asStatefulSet(group, { name: set, namespace, annotations }),
      origin: `${kind} ${name}`,
    }))
    const database = { name: named, outline, groups }
    return discover(viewOfObjects([...sets, ...storage], { namespace, zones, database }).view)
  }
  const parts = outlines.flatMap((outline) => {
    const applies = ({ id, needsOnlyPlaces }: Rule): boolean =>
      (needsOnlyPlaces === true || id === NO_VOLUME.id) &&
      doubtAbout(outline) === undefined &&
      !(outline.mayBeSpread && id === 'no-zone-spread')
    const dependencies = (outline.proxies ?? [])
      .filter((proxy) => doubtAbout(proxy) === undefined)
      .flatMap((proxy) => place(proxy, proxy.name).map((found) => dependencyOn(proxy, found)))
    return place(outline, outline.part ? `${name}-${outline.part}` : name).map((found) => ({
      subject: Object.assign(found, {
        topology: { ...found.topology, dependencies: [...ofOperator, ...dependencies] },
      }),
      applies,
    }))
  })
  const doubt = problem
    ? `The size and the places of its pods can't be read. ${problem}.`
    : (outlines.map(doubtAbout).find(Boolean) ?? (parts.length > 0 ? ONLY_PLACES : undefined))
  return {
    title: identify(product)?.product?.title,
    doubt,
    parts,
    ofSettings: withSettingsOf(object, foreseen),
    isPlaced: !outlines.some(doubtAbout),
  }
}

function dependencyOn(
  { name, sizeField, spreadFix }: ProxyOutline,
  { parts, members, around }: DiscoveredDatabase,
): Dependency {
  return {
    role: 'proxy',
    name,
    pods: members.map(placedPod),
    staysSpread: staysInSeveralZones(parts, around),
    fix: `${members.length < 2 ? `Ask for at least 2 pods in ${sizeField}. ` : ''}${spreadFix}`,
  }
}

export function podCounts({ parts, isPlaced }: Outlined): Pick<Outlook, 'replicas' | 'podsByZone'> {
  const members = parts.flatMap(({ subject }) => subject.members)
  const byZone = Map.groupBy(
    isPlaced ? members.flatMap(({ zone }) => zone ?? []) : [],
    (zone) => zone,
  )
  return {
    replicas: members.length,
    podsByZone: Object.fromEntries(Array.from(byZone, ([zone, pods]) => [zone, pods.length])),
  }
}

/** Pods of one role on different pools of nodes may be in a zone each, or all in one. */
function doubtAbout({ doubt, groups }: Outline): string | undefined {
  const loose = groups.filter(
    ({ count, nodeSelector = {}, affinity = {} }) =>
      count > 0 && !isPinned({ spec: { containers: [], nodeSelector, affinity } }),
  )
  const poolOf = ({ nodeSelector = {}, affinity }: PodGroup): string => {
    const terms =
      affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ??
      []
    const demands = terms.flatMap(({ matchExpressions = [] }) => matchExpressions)
    return JSON.stringify([nodeSelector, demands.filter(({ key }) => !isZoneKey(key))])
  }
  const hasPools = [...Map.groupBy(loose, ({ role }) => JSON.stringify(role)).values()].some(
    (same) => new Set(same.map(poolOf)).size > 1,
  )
  return (
    doubt ??
    (hasPools
      ? "Its pods ask for different nodes, and the manifests don't show the zones of those nodes."
      : undefined)
  )
}
