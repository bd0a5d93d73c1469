import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'
import { ELASTICSEARCH } from './settings.ts'

export const ELASTICSEARCH_PITFALLS: Pitfalls = {
  probes: {
    // A cluster is yellow until the copies of a lost node have been made anew.
    needsAll: [/^(?![^]*yellow)(?=[^]*_(cluster|cat)\/health)[^]*green/],
    countsMembers: /wait_for_nodes|number_of_(data_)?nodes|_cat\/nodes[^]*wc -l/,
    instead: 'tcpSocket: { port: 9200 }',
  },
  memberLists: (workload) =>
    workload
      .settings(ELASTICSEARCH)
      .matching(/^cluster\.initial\.(master|cluster\.manager)\.nodes$/),
  seedLists: (workload) => workload.settings(ELASTICSEARCH).matching(/^discovery\.seed\.hosts$/),
  zoneName: {
    setting: 'awareness attribute',
    valuesOf(workload) {
      const settings = workload.settings(ELASTICSEARCH)
      const names = settings
        .matching(/awareness\.attributes$/)
        .flatMap(({ value }) => value.match(/[\w.-]+/g) ?? [])
      // ECK adds the node's name as an attribute of its own.
      const name =
        names.find((one) => /zone/i.test(one)) ?? names.find((one) => one !== 'k8s_node_name')
      return settings.values(`node.attr.${name ?? 'zone'}`)
    },
    fromVariable: 'that node.attr to ${ZONE}',
    needsSeveral: (config) =>
      config.settings(ELASTICSEARCH).matching(/awareness\.force\./).length > 0,
  },
}
