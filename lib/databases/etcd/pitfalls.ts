import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { ETCD } from './settings.ts'
import { isCertain } from '../../base/model/fact.ts'

export const ETCD_PITFALLS: Pitfalls = {
  probes: {
    needsAll: [
      // These commands fail if one of their endpoints does.
      /^(?=[^]*\bendpoint +(health|status)\b)[^]*(--cluster(?![\w-]|=false)|endpoints[= ]\S+,)/i,
      /\betcdctl\b.*\bcluster-health\b/,
    ],
    instead: 'httpGet: { path: /health?serializable=true, port: 2379 }',
  },
  memberLists: (workload) => workload.settings(ETCD).matching(/^initial\.cluster$/),
  listsAllVoters: () => true,
  proxyRoutes: (proxy) => {
    const settings = proxy.settings(ETCD)
    if (settings.matching(/^(endpoints\.auto\.sync\.interval|discovery\.srv)$/).length > 0)
      return []
    const hosts = settings
      .matching(/^endpoints$/)
      .flatMap(({ value }) => value.split(','))
      .map((endpoint) => endpoint.replaceAll(/^\w+:\/\/|:\d+$/g, ''))
    return [{ name: 'etcd', hosts, fix: 'List all members in its flag --endpoints.' }]
  },
  founder: (workload) =>
    workload
      .settings(ETCD)
      .booleans('force-new-cluster')
      .some((fact) => fact.value && isCertain(fact))
      ? { setting: 'force-new-cluster', isForced: true }
      : undefined,
}
