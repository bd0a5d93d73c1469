# Three shards, each with a server in each of three zones. So a shard that has lost a zone still has a
# replica for WAIT 1. Without WAIT, a primary that is cut off acknowledges writes that are then lost.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: valkey-cluster
  annotations:
    zonefall.io/needs-kubernetes: '1.35'
spec:
  serviceName: valkey-cluster
  replicas: 9
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: valkey-cluster
  template:
    metadata:
      labels:
        app: valkey-cluster
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: valkey-cluster
      securityContext:
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
      containers:
        - name: valkey
          image: valkey/valkey:8.1
          command: [valkey-server]
          args:
            - --dir
            - /data
            - --appendonly
            - 'yes'
            - --requirepass
            - $(VALKEY_PASSWORD)
            - --masterauth
            - $(VALKEY_PASSWORD)
            - --cluster-enabled
            - 'yes'
            - --cluster-node-timeout
            - '5000'
            - --cluster-announce-ip
            - $(POD_IP)
            # A replica that changes its shard knows nothing of zones.
            - --cluster-allow-replica-migration
            - 'no'
            - --availability-zone
            - $(ZONE)
          env:
            - name: VALKEY_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: valkey-cluster
                  key: password
            - name: REDISCLI_AUTH
              value: $(VALKEY_PASSWORD)
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            # Pods have this label from Kubernetes 1.35 on.
            - name: ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
          ports:
            - name: valkey
              containerPort: 6379
            - name: bus
              containerPort: 16379
          volumeMounts:
            - name: data
              mountPath: /data
          resources:
            requests:
              cpu: 30m
              memory: 48Mi
          # A replica is Ready while it follows its primary.
          readinessProbe:
            exec:
              command: [sh, -c, "valkey-cli ROLE | grep -qxE 'master|connected'"]
            periodSeconds: 5
            timeoutSeconds: 5
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: valkey-cluster-gp2
        resources:
          requests:
            storage: 1Gi
