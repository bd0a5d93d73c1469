import type { V1PodTemplateSpec } from '@kubernetes/client-node'
import { z } from 'zod'
import { PROXY_IMAGE } from '../manifests/workload/database-sets.ts'
import type { ManifestObject } from '../manifests/manifest-object.ts'
import { textsIn } from '../manifests/without-nulls.ts'
import {
  type Container,
  maySelect,
  parse,
  serviceSchema,
  statefulSetSchema,
} from '../manifests/workload/workload-schema.ts'
import type { DatabaseFacts } from '../model/database-facts.ts'
import { Configuration } from '../server-config/configuration.ts'
import { imageOf, podConfigOf } from '../server-config/pod-config.ts'
import { configMapsIn } from './config-maps.ts'
import { parseScript } from '../server-config/shell.ts'
import { prefer } from '../std/prefer.ts'
import { allSystems } from '../topology/catalog.ts'
import { allDatabases } from './known-databases.ts'
import { type Product, productOf } from './products.ts'

const templateSchema = statefulSetSchema.shape.spec.shape.template
const controllerSchema = z.looseObject({
  spec: z.looseObject({ replicas: z.number().default(1), template: templateSchema }),
})
type Template = z.infer<typeof templateSchema>

/** A container of the manifests that may keep data, and what it looks like. */
export interface Server {
  /** The object that makes its pods. */
  readonly one: ManifestObject
  readonly replicas: number
  readonly template: Template
  readonly container: Container
  /** Those that it declares, or else those that Services lead to. */
  readonly ports: readonly number[]
  readonly product: Product | undefined
  readonly database: DatabaseFacts | undefined
  /** It votes, but has no data: an arbiter or a sentinel. */
  readonly isWitness: boolean
}

const RUNS_PODS = /^(StatefulSet|Deployment|ReplicaSet|ReplicationController|Pod)$/
const TOOL_IMAGE = /exporter|proxy|operator|admin|express|commander|insight|reaper|backup/
const WITNESS = /(^|-)(arb(iter)?|garbd?|sentinels?|witness)$/

/** @throws PreflightError for a workload or a Service that is not understood */
export function serversIn(objects: readonly ManifestObject[]): Server[] {
  const services = objects
    .filter(({ object }) => object.kind === 'Service' && object.apiVersion === 'v1')
    .map((one) => parse(serviceSchema, one).spec)
  return objects.flatMap((one) => {
    const { kind = '' } = one.object
    if (!RUNS_PODS.test(kind)) return []
    const { replicas, template } =
      kind === 'Pod'
        ? { replicas: 1, template: parse(templateSchema, one) }
        : parse(controllerSchema, one).spec
    const served = services
      .filter(({ selector = {} }) => maySelect(selector, template.metadata?.labels ?? {}))
      .flatMap(({ ports = [] }) => ports.map(({ port, targetPort = port }) => targetPort))
      .filter((port) => typeof port === 'number')
    const all = template.spec.containers.flatMap(declaredPorts)
    return template.spec.containers.flatMap((container): Server[] => {
      const { image = '', command, args } = container
      if (PROXY_IMAGE.test(image) || TOOL_IMAGE.test(imageOf({ image }))) return []
      const declared = declaredPorts(container)
      const ports = declared.length > 0 ? declared : served.filter((port) => !all.includes(port))
      const product = productIn(container, template, objects)
      const hasClaim = template.spec.volumes?.some((volume) => 'persistentVolumeClaim' in volume)
      // A client has the server's image and a command of its own. A proxy has only the port.
      const isStarted = command === undefined || startsServer(textsIn([command, args]), product)
      const isServer = product ? ports.length > 0 || isStarted : hasClaim
      if (kind !== 'StatefulSet' && !isServer) return []
      const database = databaseFor(image, ports, product)
      const isWitness = namesOf(one, template, container).some((name) => WITNESS.test(name))
      return [{ one, replicas, template, container, ports, product, database, isWitness }]
    })
  })
}

/** One setting can turn a product into another. */
function productIn(
  { image = '' }: Container,
  template: Template,
  objects: readonly ManifestObject[],
): Product | undefined {
  const product = productOf(image)
  if (!product?.system.variantOf) return product
  const pod: V1PodTemplateSpec = JSON.parse(
    JSON.stringify(template),
    (_key, value: unknown) => value ?? undefined,
  )
  const variant = product.system.variantOf(
    product,
    new Configuration([podConfigOf('', pod, configMapsIn(objects))]),
  )
  return variant === undefined ? product : productOf(variant)
}

function startsServer(words: readonly string[], product: Product | undefined): boolean {
  const text = words.map((word) => parseScript(word).text).join(' ')
  return (
    /\bdocker-entrypoint\.sh\b/.test(text) || product?.system.serverProgram?.test(text) === true
  )
}

function declaredPorts({ ports = [] }: Container): number[] {
  return ports.flatMap(({ containerPort }) => containerPort ?? [])
}

function namesOf({ object }: ManifestObject, { metadata }: Template, own: Container): string[] {
  const roles = Object.entries(metadata?.labels ?? {}).filter(([key]) =>
    /(component|role)$/.test(key),
  )
  const modes = (own.env ?? []).filter(({ name }) => name.endsWith('_MODE'))
  return textsIn([object.metadata.name, own.name, roles, modes])
}

function databaseFor(
  image: string,
  ports: readonly number[],
  product: Product | undefined,
): DatabaseFacts | undefined {
  const all = allDatabases()
  const short = imageOf({ image })
  const hasImage = ({ image: pattern, name }: DatabaseFacts): boolean =>
    pattern ? pattern.test(short) || pattern.test(image) : short.includes(name)
  if (product) {
    // The loose pattern of one of zonefall's own databases must not claim `redis-cluster`.
    const defined = all.filter((one) => allSystems().every(({ definition }) => definition !== one))
    return defined.find(hasImage) ?? all.find(({ name }) => name === product.engine)
  }
  const byPort = all.filter(({ port }) => ports.includes(port))
  return prefer(byPort, hasImage)[0] ?? all.find(hasImage)
}
