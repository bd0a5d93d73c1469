import type { V1Container, V1Service } from '@kubernetes/client-node'
import { textsIn } from '../../cluster/manifests/without-nulls.ts'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import type { Configuration } from '../server-config/configuration.ts'
import { parseScript } from '../server-config/shell.ts'
import { prefer } from '../../base/std/prefer.ts'
import { allSystems } from '../topology/catalog.ts'
import type { Part } from '../topology/parts.ts'
import { labelsOf } from '../topology/settings.ts'
import { allDatabases } from './known-databases.ts'
import { type Product, productOf } from './products.ts'
import { guessAmong, hasImage, listeners } from '../topology/which-system.ts'

/** A container of a workload that may keep data, and what it looks like. */
export interface ServerContainer {
  readonly part: Part
  readonly container: V1Container
  /** Those that it declares, or else those that Services lead to. */
  readonly ports: readonly number[]
  readonly product: Product | undefined
  readonly database: DatabaseFacts | undefined
  /** It votes, but has no data: an arbiter or a sentinel. */
  readonly isWitness: boolean
}

/** `discover` knows no roles of a user's own database, so a name counts too. */
const WITNESS = /(^|-)(arb(iter)?|garbd?|sentinels?|witness)$/

/** Which protocol each container of a discovered workload speaks, in files or in a cluster. */
export function containersOf(
  part: Part,
  config: Configuration,
  services: readonly V1Service[] = [],
): ServerContainer[] {
  return listeners(part, services).map(({ container, ports }) => {
    const { image = '' } = container
    const product = productIn(image, config)
    const database = databaseFor(image, ports, product)
    const isWitness = namesOf(part, container).some((name) => WITNESS.test(name))
    return { part, container, ports, product, database, isWitness }
  })
}

/** A client has the server's image and a command of its own. A proxy has only the port. */
export function isServer({ part, container, ports, product }: ServerContainer): boolean {
  if (!product) return part.isStateful
  const { command, args } = container
  return (
    ports.length > 0 || command === undefined || startsServer(textsIn([command, args]), product)
  )
}

/** The servers with the data that speak a database's protocol, one for each workload. */
export function serversOf<T extends ServerContainer>(
  all: readonly T[],
  { port, title }: Pick<DatabaseFacts, 'port' | 'title'>,
): T[] {
  const speaking = all.filter(({ database }) => database?.port === port)
  const own = prefer(speaking, ({ database }) => database?.title === title)
  const listening = prefer(own, ({ ports }) => ports.includes(port))
  const withData = prefer(listening, ({ isWitness }) => !isWitness)
  return [...Map.groupBy(withData, ({ part }) => part).values()].flatMap((containers) =>
    prefer(containers, ({ product }) => product !== undefined).slice(0, 1),
  )
}

/** One setting can turn a product into another. */
function productIn(image: string, config: Configuration): Product | undefined {
  const product = productOf(image)
  const variant = product?.system.variantOf?.(product, config)
  return variant === undefined ? product : productOf(variant)
}

function startsServer(words: readonly string[], product: Product | undefined): boolean {
  const text = words.map((word) => parseScript(word).text).join(' ')
  return (
    /\bdocker-entrypoint\.sh\b/.test(text) || product?.system.serverProgram?.test(text) === true
  )
}

function namesOf(part: Part, own: V1Container): string[] {
  const roles = Object.entries(labelsOf(part)).filter(([key]) => /(component|role)$/.test(key))
  const modes = (own.env ?? []).filter(({ name }) => name.endsWith('_MODE'))
  return textsIn([part.name, own.name, roles, modes])
}

function databaseFor(
  image: string,
  ports: readonly number[],
  product: Product | undefined,
): DatabaseFacts | undefined {
  const all = allDatabases()
  if (product) {
    // The loose pattern of one of zonefall's own databases must not claim `redis-cluster`.
    const defined = all.filter((one) => allSystems().every(({ definition }) => definition !== one))
    return (
      defined.find((one) => hasImage(one, image)) ?? all.find(({ name }) => name === product.engine)
    )
  }
  return guessAmong(all, image, ports)
}
