import type { V1PodTemplateSpec } from '@kubernetes/client-node'
import { OLD_JOB_LABEL } from '../../base/model/copy.ts'
import type { Listed } from '../../cluster/kube/client/listing-client.ts'
import { textsIn } from '../../cluster/manifests/without-nulls.ts'
import type { Candidate } from '../existing/candidate.ts'
import { podsIn } from '../existing/candidates.ts'
import { dataOf, imageOf } from '../server-config/pod-config.ts'
import type { DiscoveredDatabase } from '../topology/discover.ts'
import { objectOf, type Part } from '../topology/parts.ts'
import { configMapsOf } from '../topology/settings.ts'
import type { Source } from './read-source.ts'
import { managementOf, partsOfOperator } from '../topology/management.ts'

/** The servers and proxies of a database, and what they need in their namespace to fail over. */
export function workloadsOf(
  candidate: Candidate,
  databases: readonly DiscoveredDatabase[],
  source: Source,
): Part[] {
  const own = databases.filter(({ parts }) =>
    parts.some((part) => candidate.servers.includes(part)),
  )
  const core = own.flatMap(({ parts, proxies }) => [...parts, ...proxies])
  const stores = databases
    .filter(
      ({ system }) =>
        system !== candidate.system && system?.products.every(({ isAuxiliary }) => isAuxiliary),
    )
    .filter(({ parts }) => core.some(({ template }) => namesAny(template, parts, source)))
  const promoters = own
    .flatMap(({ topology }) => topology.dependencies ?? [])
    .filter(({ role }) => role === 'promoter')
  // The lab gets an operator from its own manifests.
  const operators = own
    .flatMap((one) => managementOf(one, source.around) ?? [])
    .flatMap((management) => partsOfOperator(management, candidate.namespace, source.around))
  const taken = new Set([
    ...operators,
    ...databases.flatMap(({ parts, proxies }) => [...parts, ...proxies]),
  ])
  const helpers = source.around.workloads
    .filter((part) => !taken.has(part))
    .filter(
      (part) =>
        promoters.some(({ object }) => object === objectOf(part)) ||
        isToolOf(part.template, candidate.servers, source),
    )
  return [...new Set([...core, ...stores.flatMap(({ parts }) => parts), ...helpers])]
}

/** The finished Jobs that may have joined the servers or made the schema. */
export function setupJobsOf({ servers }: Candidate, source: Source): Listed[] {
  return source
    .all('Job')
    .filter(({ metadata, status }) => !metadata.ownerReferences?.length && status?.succeeded)
    .filter(({ metadata }) => !/backup|dump|snapshot|restore/.test(metadata.name))
    .filter(({ spec }) => isToolOf(spec?.template ?? {}, servers, source))
    .map((job) => asOldJob(job))
}

function asOldJob(job: Listed): Listed {
  const marked = structuredClone(job)
  marked.metadata.labels = { ...job.metadata.labels, [OLD_JOB_LABEL]: 'true' }
  return marked
}

/** An application names the database too, but has an image of its own. */
function isToolOf(template: V1PodTemplateSpec, servers: readonly Part[], source: Source): boolean {
  const images = new Set(
    servers.flatMap((part) => part.template.spec?.containers ?? []).map(imageOf),
  )
  const [main = {}] = template.spec?.containers ?? []
  return images.has(imageOf(main)) && namesAny(template, servers, source)
}

/** Whether a pod's commands, variables or files have the name of a Service of these workloads. */
function namesAny(template: V1PodTemplateSpec, parts: readonly Part[], source: Source): boolean {
  const { containers = [], initContainers = [] } = template.spec ?? {}
  const maps = source
    .all('ConfigMap')
    .filter(({ metadata }) => configMapsOf(template).includes(metadata.name))
  const texts = textsIn([
    [...containers, ...initContainers].map(({ command, args, env }) => [
      command,
      args,
      env?.map(({ value }) => value),
    ]),
    maps.map((map) => dataOf(map)),
  ])
  const words = new Set(texts.flatMap((text) => text.split(/[^-\w]+/)))
  return servicesOf(parts, source).some(({ metadata }) => words.has(metadata.name))
}

export function servicesOf(parts: readonly Part[], { all, around }: Source): Listed[] {
  const pods = podsIn(parts)
  const addresses = new Set(pods.map(({ status }) => status?.podIP))
  const addressesOf = (service: string): string[] =>
    (all('Endpoints').find(({ metadata }) => metadata.name === service)?.subsets ?? [])
      .flatMap((subset) => [...(subset.addresses ?? []), ...(subset.notReadyAddresses ?? [])])
      .map(({ ip }) => ip)
  const selecting = new Set(pods.flatMap((pod) => around.servicesOf(pod)))
  const direct = all('Service')
    .filter(
      (one) =>
        selecting.has(one) ||
        (!one.spec?.selector && addressesOf(one.metadata.name).some((ip) => addresses.has(ip))),
    )
    .map(({ metadata }) => metadata.name)
  const names = new Set([...direct, ...parts.map(({ shared }) => shared.serviceName)])
  return all('Service').filter(({ metadata: { name, namespace }, spec }) => {
    if (names.has(name)) return true
    const alias = spec?.externalName
    if (alias !== undefined)
      return direct.some((one) => `.${alias}.`.includes(`.${one}.${namespace}.svc.`))
    // Servers may keep their state in the Endpoints of a Service that leads nowhere.
    return (
      !spec?.selector &&
      addressesOf(name).length === 0 &&
      direct.includes(name.replace(/-[^-]+$/, ''))
    )
  })
}
