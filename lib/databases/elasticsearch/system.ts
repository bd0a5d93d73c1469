import { derived, type Fact, guessed, isCertain, parsed, shown } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import type { System } from '../../discovery/topology/system.ts'
import { ELASTICSEARCH_PITFALLS } from './pitfalls.ts'
import { ELASTICSEARCH } from './settings.ts'
import { ELASTICSEARCH_STORAGE } from './storage.ts'

export const elasticsearchSystem: System = {
  name: 'elasticsearch',
  title: 'Elasticsearch or OpenSearch',
  pitfalls: ELASTICSEARCH_PITFALLS,
  storage: ELASTICSEARCH_STORAGE,
  products: [
    { title: 'Elasticsearch', image: /^elasticsearch$/ },
    { title: 'OpenSearch', image: /^opensearch$/ },
  ],
  clusterLabels: ['elasticsearch.k8s.elastic.co/cluster-name', 'opster.io/opensearch-cluster'],
  groupOf: (workload) => workload.settings(ELASTICSEARCH).only('cluster.name')?.value,
  isWitness: (workload) => !hasRole(workload, 'data', /data/).value,
  modes: [
    {
      decides: 'majority',
      assumes: 'indices with a replica',
      runsAlone: (config) =>
        config
          .settings(ELASTICSEARCH)
          .resolved('discovery.type')
          .some(({ value }) => value.startsWith('single-node')),
      roleOf(workload) {
        const { value: votes, source } = hasRole(workload, 'master', /master|cluster_manager/)
        return { value: { votes }, source }
      },
      read({ config }) {
        const attributes = config.settings(ELASTICSEARCH).matching(/awareness\.attributes$/)
        const isZoneAware = shown(
          attributes.filter(({ value }) => /zone/i.test(value)),
          config.mentions(/awareness.attributes.*zone/i),
        )
        return { sharding: { isZoneAware, isOneCopyEnough: true } }
      },
    },
  ],
}

/** Without a setting, a node has every role. Before version 7.9, each role had a setting of its own. */
function hasRole(workload: Configuration, role: string, inList: RegExp): Fact<boolean> {
  if (workload.hasLabel(new RegExp(`/node-${role}$`), /^false$/)) return parsed(false)
  const settings = workload.settings(ELASTICSEARCH)
  // Bitnami's image gives a dedicated node one role.
  const isDedicated = settings.booleans('is.dedicated.node').some(({ value }) => value)
  const lists = ['node.roles', ...(isDedicated ? ['node.type'] : [])]
  const own = settings.booleans(`node.${role}`)
  const listed = lists
    .flatMap((name) => settings.resolved(name))
    .filter(({ value }) => !value.includes('$'))
    .map((list) => derived(inList.test(list.value), list))
  const facts = [...listed, ...own.filter(({ value }) => !value || listed.length === 0)]
  const best = facts.find(isCertain) ?? facts[0]
  const isUnclear =
    settings.doubtAbout(...lists, `node.${role}`) !== undefined ||
    (best ? facts.some(({ value }) => value !== best.value) : workload.mentions(/node.roles/i))
  return isUnclear ? guessed(best?.value ?? true) : (best ?? parsed(true))
}
