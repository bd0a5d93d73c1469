# manifests/postgresql with the operator's default smartShutdownTimeout (180 s).
# A primary that is cut off refuses new sessions after about 30 s, but open ones go on committing.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: pg
spec:
  instances: 3
  imageName: ghcr.io/cloudnative-pg/postgresql:17
  affinity:
    topologyKey: topology.kubernetes.io/zone
    podAntiAffinityType: required
  storage:
    size: 1Gi
    storageClass: postgresql-gp2
  resources:
    requests:
      cpu: 100m
      memory: 256Mi
    limits:
      memory: 512Mi
  postgresql:
    parameters:
      shared_buffers: 64MB
      max_connections: '100'
