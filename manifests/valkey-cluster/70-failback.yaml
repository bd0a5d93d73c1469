# Only primaries vote. After the loss of a zone, another zone has two of the three, and Valkey leaves it
# so. The loss of that zone would then stop the cluster. This script moves each primary back.
# One pod is enough, because it has work only when all zones are there.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: valkey-cluster-failback
spec:
  selector:
    matchLabels:
      app: valkey-cluster-failback
  template:
    metadata:
      labels:
        app: valkey-cluster-failback
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: failback
          image: valkey/valkey:8.1
          command:
            - bash
            - -c
            - |
              . /scripts/layout.sh
              while sleep 5; do
                for pod in "${primaries[@]}"; do
                  # The primary pauses its clients until this replica has all writes, so none is lost.
                  if ask "$pod" ROLE | grep -qx connected; then ask "$pod" CLUSTER FAILOVER; fi
                done
              done
          env:
            - name: REDISCLI_AUTH
              valueFrom:
                secretKeyRef:
                  name: valkey-cluster
                  key: password
          volumeMounts:
            - name: scripts
              mountPath: /scripts
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
      volumes:
        - name: scripts
          configMap:
            name: valkey-cluster
