/** The settings of each night. As in docs/eksctl-cluster.yaml, each zone has a node group. */
export default {
  namespace: 'zonefall-runs',
  nodeGroups: ['zonefall', 'zonefall-2', 'zonefall-3'],
}
