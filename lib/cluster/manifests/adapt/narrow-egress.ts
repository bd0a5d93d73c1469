import { z } from 'zod'
import { OPEN_PORTS } from '../isolation-policy.ts'
import type { ManifestObject } from '../manifest-object.ts'

const portSchema = z.looseObject({
  port: z.union([z.number(), z.string()]).optional(),
  endPort: z.number().optional(),
})
const ruleSchema = z.looseObject({
  to: z.array(z.looseObject({})).optional(),
  ports: z.array(portSchema).optional(),
})
const policySchema = z.object({ spec: z.looseObject({ egress: z.array(ruleSchema) }) })
type Rule = z.infer<typeof ruleSchema>
type Port = z.infer<typeof portSchema>

/** Where servers meet each other, whether or not their pods declare it. */
const PEER_PORTS = [2379, 2380, 3306, 4567, 5432, 6379, 7000, 7001, 9042, 26_379, 27_017, 33_061]

/**
 * NetworkPolicies add up, so one rule could lift the run's isolation. Changes a policy so that it opens
 * no port of a database beyond its namespace. Other ports that it names stay open.
 *
 * @returns what it did and left, each as the rest of a sentence about the object
 */
export function narrowEgress(policy: object, all: readonly ManifestObject[]): string[] {
  // The API server says what is wrong with an invalid one.
  const { spec } = policySchema.safeParse(policy).data ?? {}
  if (!spec) return []
  const guarded = [...PEER_PORTS, ...declaredPorts(all)].filter((port) => !isOpen({ port }))
  const isHarmless = ({ port, endPort }: Port): boolean =>
    typeof port === 'number' && !guarded.some((one) => port <= one && one <= (endPort ?? port))
  const egress = spec.egress.flatMap((rule): Rule[] => {
    const { ports = [] } = rule
    if (isLocal(rule) || (ports.length > 0 && ports.every(isHarmless))) return [rule]
    const isAll = ports.length === 0 || ports.some(({ port }) => port === undefined)
    const kept = [...(isAll ? OPEN_PORTS : []), ...ports.filter(isHarmless)]
    const local = { ...rule, to: [{ podSelector: {} }] }
    return kept.length === 0 ? [local] : [local, { ...rule, ports: kept }]
  })
  Object.assign(policy, { spec: { ...spec, egress } })
  const beyond = egress
    .flatMap((rule) => (isLocal(rule) ? [] : (rule.ports ?? [])))
    .filter((port) => !isOpen(port))
    .map(({ port, endPort }) => (endPort === undefined ? `${port}` : `${port}-${endPort}`))
  return [
    ...(egress.every((rule) => spec.egress.includes(rule))
      ? []
      : [
          "would let the pods reach other databases, so its egress is narrowed to the run's namespace, DNS and HTTPS.",
        ]),
    ...(beyond.length === 0
      ? []
      : [`opens these ports beyond the run's namespace: ${[...new Set(beyond)].join(', ')}.`]),
  ]
}

function isLocal({ to = [] }: Rule): boolean {
  return to.length > 0 && to.every((peer) => !('namespaceSelector' in peer || 'ipBlock' in peer))
}

function isOpen({ port, endPort }: Port): boolean {
  return endPort === undefined && OPEN_PORTS.some((open) => open.port === port)
}

function declaredPorts(objects: readonly ManifestObject[]): number[] {
  const own = objects.filter(({ object: { kind } }) => kind === 'StatefulSet' || kind === 'Service')
  const found = JSON.stringify(own).matchAll(/"(?:containerPort|targetPort|port)":(\d+)/g)
  return [...found].map(([, port]) => Number(port))
}
