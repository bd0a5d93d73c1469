# A drain may evict one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: valkey-cluster
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: valkey-cluster
