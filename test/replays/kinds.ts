/** The kinds of objects that a recording has, with the plural that the API's paths use. */
export const KINDS: readonly (readonly [apiVersion: string, kind: string, plural: string])[] = [
  ['v1', 'Node', 'nodes'],
  ['v1', 'Pod', 'pods'],
  ['v1', 'Event', 'events'],
  ['v1', 'Service', 'services'],
  ['v1', 'ConfigMap', 'configmaps'],
  ['v1', 'PersistentVolume', 'persistentvolumes'],
  ['v1', 'PersistentVolumeClaim', 'persistentvolumeclaims'],
  ['apps/v1', 'StatefulSet', 'statefulsets'],
  ['apps/v1', 'Deployment', 'deployments'],
  ['batch/v1', 'Job', 'jobs'],
  ['policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'],
  ['discovery.k8s.io/v1', 'EndpointSlice', 'endpointslices'],
  ['storage.k8s.io/v1', 'StorageClass', 'storageclasses'],
  ['postgresql.cnpg.io/v1', 'Cluster', 'clusters'],
  ['postgresql.cnpg.io/v1', 'Pooler', 'poolers'],
  ['k8s.mariadb.com/v1alpha1', 'MariaDB', 'mariadbs'],
]
