import type { V1Service } from '@kubernetes/client-node'
import { imageOf } from '../server-config/pod-config.ts'
import { systemOfImage } from './catalog.ts'
import { type Database, runsAsProxy } from './databases.ts'
import { INSTANCE_LABEL } from './group.ts'
import type { Member, Part } from './parts.ts'
import { labelsOf } from './settings.ts'
import type { Surroundings } from './surroundings.ts'
import type { System } from './system.ts'

/** The poolers and routers in front of each database. They are looked for in its namespace. */
export function proxiesOf(
  databases: readonly Database[],
  around: Surroundings,
): Map<Database, Part[]> {
  const proxies = new Map<Database, Part[]>(
    databases.map((database) => [database, gatewaysOf(database, around)]),
  )
  const known = databases.filter(({ system }) => system !== undefined)
  const taken = new Set(known.flatMap(({ parts }) => parts))
  const others = Map.groupBy(
    around.workloads.filter((part) => !taken.has(part)),
    ({ shared }) => shared.namespace,
  )
  for (const [namespace, neighbours] of Map.groupBy(known, (database) => database.namespace)) {
    for (const [system, candidates] of Map.groupBy(neighbours, (database) => database.system)) {
      const direct = new Set(candidates.flatMap(({ servers }) => servicesOf(servers, around)))
      for (const part of others.get(namespace) ?? []) {
        if (system === undefined || !isProxy(part, system, direct, around)) continue
        for (const database of behind(part, system, candidates, around))
          proxies.get(database)?.push(part)
      }
    }
  }
  return proxies
}

/** Its own workloads without data or votes, to which a Service sends the clients. */
function gatewaysOf({ parts, voters, servers }: Database, around: Surroundings): Part[] {
  if (voters.length === 0 || parts.length < 2) return []
  const direct = new Set(servicesOf([...voters, ...servers], around))
  return parts.filter((part) =>
    servicesOf(part.members, around).some(
      (one) => one.spec?.clusterIP !== 'None' && !direct.has(one),
    ),
  )
}

function servicesOf(members: readonly Member[], around: Surroundings): V1Service[] {
  return members.flatMap(({ pod }) => (pod ? around.servicesOf(pod) : []))
}

/** @param direct the Services of the servers. Another pod that they select is no proxy for that reason */
function isProxy(
  part: Part,
  system: System,
  direct: ReadonlySet<V1Service>,
  around: Surroundings,
): boolean {
  const { proxy, ports = [] } = system
  // A proxy in a later container serves only the application beside it.
  const [main] = part.template.spec?.containers ?? []
  if (main === undefined) return false
  if (
    [main.name, imageOf(main), main.command?.[0] ?? main.args?.[0] ?? ''].some((name) =>
      proxy?.test(name),
    )
  )
    return true
  if (runsAsProxy(part, system, around)) return true
  if (/^haproxy\b/.test(imageOf(main))) {
    const files = around.configOf(part).text
    if (ports.some((port) => new RegExp(`^\\s*server.*:${port}\\b`, 'm').test(files))) return true
  }
  const isCalledSo = /proxy|router|pooler/.test(`${part.name} ${main.name} ${imageOf(main)}`)
  if (!isCalledSo && (part.isStateful || systemOfImage(main) === system)) return false
  if (proxy && labelsOf(part)['app.kubernetes.io/component'] === 'haproxy') return true
  const services = around.servicesOf(part.members[0]?.pod ?? {}).filter((one) => !direct.has(one))
  return [
    ...(main.ports ?? []).map(({ containerPort }) => containerPort),
    ...services.flatMap(({ spec }) => spec?.ports ?? []).map(({ port }) => port),
  ].some((port) => ports.includes(port))
}

/** The databases that a proxy leads to: by its labels, else by the names in its settings, else all. */
function behind(
  proxy: Part,
  system: System,
  candidates: readonly Database[],
  around: Surroundings,
): readonly Database[] {
  const labels = labelsOf(proxy)
  for (const key of [...(system.clusterLabels ?? []), INSTANCE_LABEL]) {
    if (labels[key] === undefined) continue
    const same = candidates.filter(({ parts }) => labelsOf(parts[0])[key] === labels[key])
    if (same.length > 0 || key !== INSTANCE_LABEL) return same
  }
  const text = [
    proxy.name,
    labels['app'],
    labels['app.kubernetes.io/name'],
    around.configOf(proxy).text,
  ]
  const words = `-${text.join(' ').replaceAll(/[^a-z0-9]+/g, '-')}-`
  const named = candidates.filter(({ name }) => words.includes(`-${name}-`))
  return named.length > 0 ? named : candidates
}
