import type { V1Container } from '@kubernetes/client-node'
import { containersOf } from '../recognition/servers.ts'
import { allDatabases } from '../recognition/known-databases.ts'
import type { DatabaseFacts } from '../../base/model/database-facts.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { ownFile } from '../../base/std/installation.ts'
import { prefer } from '../../base/std/prefer.ts'
import { allSystems } from '../topology/catalog.ts'
import type { Listener } from '../topology/listener.ts'
import type { Candidate } from './candidate.ts'
import { needsSetting } from './choices.ts'

/** Which driver talks to a database, and where in its pods the server is. */
export interface Protocol {
  readonly facts: DatabaseFacts
  readonly container: V1Container
  readonly port: number
  /** Empty unless its settings describe each port. */
  readonly listeners: readonly Listener[]
}

function isClientPort(name: string): boolean {
  const known = ['client', 'sql', 'db', ...allSystems().flatMap(({ portNames = [] }) => portNames)]
  return known.includes(name.replace(/^tcp-/, ''))
}

/** The databases in zonefall's list that its containers look like. */
export function protocolsOf(candidate: Candidate): DatabaseFacts[] {
  const all = containersOf(candidate.servers[0], candidate.config)
  if (all.some(({ product, database }) => product?.looksLike && !database)) return []
  const known = prefer(
    all.filter(({ product, database }) => product ?? database),
    ({ product }) => !product?.isAuxiliary,
  )
  if (known.length > 0) return [...new Set(known.flatMap(({ database }) => database ?? []))]
  return allDatabases().filter(({ title }) => title === candidate.system?.title)
}

/**
 * @param named the setting `database`
 * @param port the setting `port`
 * @throws PreflightError if no driver fits, or several
 */
export function findProtocol(
  candidate: Candidate,
  setup: string,
  named?: string,
  port?: number,
): Protocol {
  const fitting = allDatabases().filter(({ name }) => name === named)
  const found = named === undefined ? protocolsOf(candidate) : fitting
  const [facts, ...others] = found
  const shown = containersOf(candidate.servers[0], candidate.config)
  const { containers = [] } = candidate.servers[0].template.spec ?? {}
  const wishes: readonly ((container: V1Container) => boolean)[] = [
    ({ ports = [] }) => ports.some(({ containerPort }) => containerPort === (port ?? facts?.port)),
    ({ name }) => shown.some((one) => one.container.name === name && one.database === facts),
    ({ name }) => shown.some((one) => one.container.name === name && !one.isWitness),
    ({ ports = [] }) => ports.some(({ name = '' }) => isClientPort(name)),
  ]
  const [container] = wishes.reduce<readonly V1Container[]>(
    (left, wish) => prefer(left, wish),
    containers,
  )
  if (facts && container && others.length === 0) {
    const system = allSystems().find(({ name }) => name === facts.name)
    const listeners = system?.listeners?.(candidate.config) ?? []
    return { facts, container, listeners, port: port ?? portOf(container, facts, listeners) }
  }
  const name = `${candidate.namespace}/${candidate.name}`
  const product = shown.find((one) => one.product)?.product?.title ?? candidate.system?.title
  if (!facts && product !== undefined) {
    throw new PreflightError(`${name} is ${product}. zonefall has no built-in driver for it.`, {
      hint: `You can write one: ${ownFile('docs/guides/add-a-database.md')}. npx zonefall survey finds its risks without a run.`,
    })
  }
  throw needsSetting(
    `zonefall can't tell which database ${name} is. Images: ${containers.map(({ image }) => image).join(', ')}.`,
    setup,
    (facts ? found : allDatabases()).map((one) => `database: '${one.name}'`),
  )
}

function portOf(
  { ports = [] }: V1Container,
  { port }: DatabaseFacts,
  listeners: readonly Listener[],
): number {
  if (ports.some(({ containerPort }) => containerPort === port)) return port
  const named = ports.find(({ name = '' }) => isClientPort(name))?.containerPort
  const [listener] = prefer(
    listeners.filter(({ helper }) => helper === undefined),
    (one) => one.port === port,
  )
  return named ?? listener?.port ?? port
}
