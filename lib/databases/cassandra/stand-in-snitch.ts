import type { V1Container, V1PodSpec } from '@kubernetes/client-node'
import { ZONE_FIELD } from '../../discovery/topology/zone-label.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import type { Obstacle, WithStandIns } from '../../cluster/manifests/stand-ins/stand-in.ts'
import {
  holdersOf,
  mayMakePods,
  podSpecsIn,
  recordsIn,
  settingsText,
  titleOf,
} from '../../cluster/manifests/stand-ins/workloads.ts'
import { mapStrings } from '../../cluster/manifests/transform/map-strings.ts'
import { identify } from '../../discovery/topology/catalog.ts'
import { cassandraFacts } from './facts.ts'
import { lacksPodZoneLabels } from '../../base/model/kubernetes-version.ts'
import { LAB_ZONE_FOLDER } from '../../base/model/lab-shape.ts'

const EC2 = /\bEc2(MultiRegion)?Snitch\b/g
const ASKS_METADATA =
  /\b(Ec2(MultiRegion)?|GoogleCloud|Azure(Cloud)?|AlibabaCloud|Cloudstack)(Snitch|LocationProvider|AddressConfig)\b/
const STAND_IN = 'GossipingPropertyFileSnitch'
const MOUNT = { name: 'zonefall-snitch', mountPath: '/zonefall-snitch' }
const FILE = `${MOUNT.mountPath}/cassandra-rackdc.properties`

/** A datacenter in the replication of a keyspace, if it has the name of a region. */
const REGION_IN_CQL = /(?<=')[a-z]{2}-(?:north|south|east|west|central)+(?:-\d)?(?='\s*:\s*'?\d)/g

interface Server {
  readonly spec: V1PodSpec
  readonly container: V1Container
}

export function serverIn(one: ManifestObject): Server | undefined {
  const [spec] = one.object.kind === 'StatefulSet' ? podSpecsIn(one) : []
  const container =
    spec?.containers.find(({ ports }) =>
      recordsIn(ports).some(({ containerPort }) => containerPort === cassandraFacts.port),
    ) ?? spec?.containers.find(({ image = '' }) => identify(image)?.system.name === 'cassandra')
  return spec && container && { spec, container }
}

/**
 * Ec2Snitch asks the metadata service for its zone. On the lab, an init container writes the same
 * names into a file, and a system property leads another snitch there, whatever the image's paths are.
 */
export function withStandInSnitch(
  given: readonly ManifestObject[],
  _shareMiB?: number,
  kubernetes = '',
): WithStandIns {
  const objects = structuredClone(given)
  const users = objects
    .filter(mayMakePods)
    .map((one) => ({ one, parts: [one, ...holdersOf(one.object, objects)] }))
    // Workloads may share a ConfigMap, so all are read before one is changed.
    .map((user) => ({ ...user, text: settingsText(user.parts) }))
  const changes = users.flatMap(({ one, parts, text }) => {
    const [snitch] = text.match(EC2) ?? []
    const server = serverIn(one)
    // If the other snitch is the one in effect, the stand-in would improve its racks.
    if (snitch === undefined || !server || text.includes(STAND_IN)) return []
    const script = rackScript(server.container, text, settingsText(given))
    addRackFile(server, script, objects, lacksPodZoneLabels(kubernetes))
    for (const { object } of parts) {
      const replaced = mapStrings(object, (value) => value.replaceAll(EC2, STAND_IN))
      Object.assign(object, replaced)
    }
    return `${STAND_IN} stands in for ${snitch} in ${titleOf(one)}, with the zone as the rack and the region as the datacenter. The answer doesn't prove that your pods can reach EC2's metadata service.`
  })
  const obstacles = users.flatMap(({ one, parts }): Obstacle[] => {
    const [snitch] = ASKS_METADATA.exec(settingsText(parts)) ?? []
    if (snitch === undefined) return []
    return [
      {
        text: `${one.origin}: ${titleOf(one)} names ${snitch}, but the lab has no metadata service.`,
        todo: `A run replaces only Ec2Snitch, in a StatefulSet that names no other snitch. For the test, use ${STAND_IN} with the zone as the rack.`,
      },
    ]
  })
  return { objects, changes, obstacles }
}

/** Before Cassandra 4, us-east-1a is the rack 1a of us-east, and us-west-2a the rack 2a of us-west-2. */
function rackScript({ image = '' }: V1Container, settings: string, all: string): string {
  const isLegacy =
    /:v?[23](\.|$)[^/]*$/.test(image) || /ec2_naming_scheme\s*=\s*legacy/.test(settings)
  const suffix = /dc_suffix[ \t]*=[ \t]*([\w-]+)/.exec(settings)?.[1] ?? ''
  // A keyspace may be the only place that shows the user's region.
  const [named, ...others] = new Set(all.match(REGION_IN_CQL))
  const region = others.length === 0 ? named?.replace(/(?<=\D)$/, '-1') : undefined
  return [
    ': "${ZONE:?}"',
    `region=${region ?? '${ZONE%[a-z]}'}`,
    `echo "dc=${isLegacy ? '${region%-1}' : '${region}'}${suffix}" > ${FILE}`,
    `echo "rack=${isLegacy ? '${ZONE##*-}' : '${ZONE}'}" >> ${FILE}`,
  ].join('\n')
}

function addRackFile(
  { spec, container }: Server,
  script: string,
  objects: readonly ManifestObject[],
  lacksLabel: boolean,
): void {
  const { image = '', resources, securityContext, env = [], volumeMounts = [] } = container
  const zone = { fieldRef: { fieldPath: ZONE_FIELD } }
  const writer: V1Container = {
    name: MOUNT.name,
    image,
    command: ['sh', '-ec', script],
    env: [{ name: 'ZONE', valueFrom: zone }],
    volumeMounts: [MOUNT],
    // With the server's resources, the pod keeps its size and its QoS class.
    ...(resources && { resources }),
    ...(securityContext && { securityContext }),
  }
  spec.initContainers = [...(spec.initContainers ?? []), writer]
  spec.volumes = [...(spec.volumes ?? []), { name: MOUNT.name, emptyDir: {} }]
  if (lacksLabel) {
    const mount = { name: 'zonefall-zone', mountPath: LAB_ZONE_FOLDER, readOnly: true }
    writer.command = ['sh', '-ec', `ZONE=$(ls ${LAB_ZONE_FOLDER})\n${script}`]
    writer.volumeMounts = [MOUNT, mount]
    spec.volumes.push({ name: mount.name, hostPath: { path: LAB_ZONE_FOLDER } })
  }
  container.volumeMounts = [...volumeMounts, MOUNT]
  const name = 'JVM_EXTRA_OPTS'
  const option = `-Dcassandra-rackdc.properties=file://${FILE}`
  const own = env.findLast((variable) => variable.name === name)
  const isSet = new RegExp(`^${name}: `, 'm').test(
    settingsText(holdersOf(container.envFrom, objects)),
  )
  if (own && !own.valueFrom) own.value = `${own.value ?? ''} ${option}`
  else container.env = [...env, { name, value: own || isSet ? `$(${name}) ${option}` : option }]
}
