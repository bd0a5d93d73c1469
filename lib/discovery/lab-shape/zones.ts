import type { V1NodeSelectorRequirement } from '@kubernetes/client-node'
import { followsZone } from '../topology/known-pools.ts'
import { LAB_REGION, type LabShape } from '../../base/model/lab-shape.ts'
import {
  isZoneKey,
  REGION_LABEL,
  ZONE_ID_LABEL,
  ZONE_LABEL,
} from '../../cluster/kube/volume-affinity.ts'

export type ShapedZone = LabShape['zones'][number]

const USUAL_ZONES = 3
export const EBS_ZONE_LABEL = 'topology.ebs.csi.aws.com/zone'
/** The nodes of EKS have these labels too, and those of a plain lab don't. */
export const OTHER_EKS_ZONE_LABELS = ['failure-domain.beta.kubernetes.io/zone', ZONE_ID_LABEL]

const AWS_ZONE = /(?<![a-z])((?:us|eu|ap|sa|ca|me|af|il|mx|cn)(?:-gov)?-[a-z]+-\d)[a-z](?![a-z\d])/

/** The zone that a name such as `db-eu-west-1a` has in it. */
export function zoneIn(name: string): string | undefined {
  return AWS_ZONE.exec(name)?.[0]
}

/**
 * The zones that these demands name, and more of the same region if they name fewer than three.
 *
 * @param keys labels that the pods need for their spread
 */
export function zonesFor(
  demands: readonly V1NodeSelectorRequirement[],
  keys: readonly string[],
): ShapedZone[] {
  const wanted = demands.filter(({ operator }) => operator === 'In')
  const names = namesIn(wanted)
  const askedRegion = wanted.find(({ key }) => key === REGION_LABEL)?.values?.[0]
  const [sample = `${askedRegion ?? LAB_REGION}a`] = [...names, ...namesIn(demands)]
  const endings = /\d$/.test(sample) ? ['1', '2', '3'] : ['a', 'b', 'c']
  const all = [...new Set([...names, ...endings.map((end) => sample.slice(0, -1) + end)])]
    .slice(0, Math.max(USUAL_ZONES, names.length))
    .toSorted()
  const others = [...new Set([...demands.map(({ key }) => key), ...keys])]
    .filter((key) => followsZone(key) && key !== ZONE_LABEL && key !== EBS_ZONE_LABEL)
    .map((key) => ({ key, values: valuesOf(key, all, demands) }))
  return all.map((name, index) => {
    const region = AWS_ZONE.exec(name)?.[1] ?? askedRegion ?? LAB_REGION
    const labels = Object.fromEntries(others.map(({ key, values }) => [key, values[index] ?? name]))
    return { name, labels: region === LAB_REGION ? labels : { [REGION_LABEL]: region, ...labels } }
  })
}

function namesIn(demands: readonly V1NodeSelectorRequirement[]): string[] {
  const names = demands.flatMap(({ key, values = [] }) =>
    isZoneKey(key) ? values : values.flatMap((value) => zoneIn(value) ?? []),
  )
  return [...new Set(names)].toSorted()
}

/** A label's value in each zone. Values that name no zone get a zone each. */
function valuesOf(
  key: string,
  zones: readonly string[],
  demands: readonly V1NodeSelectorRequirement[],
): string[] {
  if (isZoneKey(key)) return [...zones]
  const asked = [...new Set(demands.flatMap((one) => (one.key === key ? (one.values ?? []) : [])))]
  const free = asked.filter((value) => !zones.includes(zoneIn(value) ?? value)).toSorted()
  const own = (zone: string): string | undefined =>
    asked.find((value) => (zoneIn(value) ?? value) === zone)
  // A pod that asks for an id is less likely to mean a zone that others ask for by name.
  const named = namesIn(demands.filter(({ operator }) => operator === 'In'))
  const takers = zones
    .filter((zone) => own(zone) === undefined)
    .toSorted((a, b) => Number(named.includes(a)) - Number(named.includes(b)))
  return zones.map((zone) => own(zone) ?? free[takers.indexOf(zone)] ?? zone)
}
