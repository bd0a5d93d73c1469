/** Reads the node groups of eksctl's `ClusterConfig`. */
import type { V1Taint } from '@kubernetes/client-node'
import { isRecord, listAt, recordAt, textAt, textsAt, valueAt } from '../../base/std/fields.ts'
import { ZONE_LABEL } from '../../cluster/kube/volume-affinity.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { KnownPool } from './pool.ts'

/** eksctl gives a group this many nodes by default. */
const DEFAULT_SIZE = 2

export function isClusterConfig({ object }: ManifestObject): boolean {
  return object.kind === 'ClusterConfig' && object.apiVersion?.startsWith('eksctl.io/') === true
}

export function eksctlPools(one: ManifestObject): KnownPool[] {
  if (!isClusterConfig(one)) return []
  return ['managedNodeGroups', 'nodeGroups'].flatMap((field) =>
    listAt(one.object, field).map((group) => poolOf(one, group, field === 'managedNodeGroups')),
  )
}

/** The oldest version of Kubernetes that these clusters have. YAML reads an unquoted 1.30 as a number. */
export function oldestVersionOf(objects: readonly ManifestObject[]): string | undefined {
  return objects
    .filter(isClusterConfig)
    .map(({ object }) => valueAt(object, 'metadata.version'))
    .map((version) => (typeof version === 'number' ? version.toFixed(2) : String(version)))
    .filter((version) => /^1\.\d\d$/.test(version))
    .toSorted()[0]
}

/** In how many zones the cluster's nodes can be. Unless the file names them, eksctl takes three, but two in us-east-1. */
export function mostZonesOf({ object }: ManifestObject): number {
  const byDefault = textAt(object, 'metadata.region') === 'us-east-1' ? 2 : 3
  const { length } = placesOfCluster(object)
  return length > 0 ? length : byDefault
}

function poolOf({ object, origin }: ManifestObject, group: unknown, isManaged: boolean): KnownPool {
  const name = textAt(group, 'name') ?? ''
  const own = [...textsAt(group, 'availabilityZones'), ...textsAt(group, 'subnets')]
  const places = own.length > 0 ? placesOf(own, object) : placesOfCluster(object)
  const areNamed = places.length > 0 && places.every(isZoneName)
  // Only an autoscaler makes a group grow, and only one that starts empty shows that there is one.
  const sizes = ['desiredCapacity', 'minSize', 'maxSize'].map((field) => valueAt(group, field))
  const given = sizes.filter((one) => one !== undefined)
  const size = (given[0] === 0 ? given.at(-1) : given[0]) ?? DEFAULT_SIZE
  const labels: Record<string, unknown> = {
    ...recordAt(group, 'labels'),
    'alpha.eksctl.io/cluster-name': object.metadata.name,
    'alpha.eksctl.io/nodegroup-name': name,
    ...(isManaged && {
      'eks.amazonaws.com/nodegroup': name,
      'eks.amazonaws.com/capacityType': valueAt(group, 'spot') === true ? 'SPOT' : 'ON_DEMAND',
    }),
  }
  return {
    name,
    origin,
    cluster: object.metadata.name,
    labels: Object.entries(labels).map(([key, value]) => [key, String(value)]),
    taints: taintsOf(valueAt(group, 'taints')),
    zones: areNamed ? [{ key: ZONE_LABEL, operator: 'In', values: places }] : [],
    mostZones: Math.min(places.length || Infinity, typeof size === 'number' ? size : Infinity),
  }
}

const isZoneName = (place: string): boolean => /^[a-z]{2}(-[a-z]+)+-\d+[a-z]$/.test(place)

function subnetsOf(config: object): [string, unknown][] {
  return ['private', 'public'].flatMap((kind) =>
    Object.entries(recordAt(config, `vpc.subnets.${kind}`)),
  )
}

/** The zones of these zones and subnets. A subnet stands for its zone where the file doesn't name that. */
function placesOf(names: readonly string[], config: object): string[] {
  const places = names.map((name) => {
    const [key = name, subnet] =
      subnetsOf(config).find(([own, one]) => own === name || textAt(one, 'id') === name) ?? []
    return textAt(subnet, 'az') ?? key
  })
  return [...new Set(places)]
}

function placesOfCluster(config: object): string[] {
  const zones = textsAt(config, 'availabilityZones')
  if (zones.length > 0) return [...new Set(zones)]
  // The private and the public subnets lie in the same zones.
  const [first = []] = ['private', 'public']
    .map((kind) => Object.keys(recordAt(config, `vpc.subnets.${kind}`)))
    .filter(({ length }) => length > 0)
  return placesOf(first, config)
}

/** They are a list, or a map from each key to `VALUE:EFFECT`. */
function taintsOf(taints: unknown): V1Taint[] {
  if (isRecord(taints)) {
    return Object.entries(taints).map(([key, text]) => {
      const words = String(text).split(':')
      return { key, value: words.slice(0, -1).join(':'), effect: words.at(-1) ?? '' }
    })
  }
  return (Array.isArray(taints) ? taints : []).map((one: unknown) => ({
    key: textAt(one, 'key') ?? '',
    value: valueAt(one, 'value') === true ? 'true' : (textAt(one, 'value') ?? ''),
    effect: textAt(one, 'effect') ?? '',
  }))
}
