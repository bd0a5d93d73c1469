# A primary and two replicas, one in each zone, each with a Sentinel. Replication is asynchronous: a primary
# that is cut off goes on acknowledging writes, and they are lost when it rejoins as a replica.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: valkey
spec:
  serviceName: valkey
  replicas: 3
  # Each server learns its role from another pod.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: valkey
  template:
    metadata:
      labels:
        app: valkey
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: valkey
      # Sentinel blocks while it looks up a name, and after a block of 2 s it starts no failover for 30 s.
      # So it must not wait long for a DNS server that is lost with its zone.
      dnsConfig:
        options:
          - name: timeout
            value: '1'
          - name: attempts
            value: '1'
      securityContext:
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
      containers:
        - name: valkey
          image: valkey/valkey:8.1
          command: [bash, /scripts/server.sh]
          env: &env
            - name: VALKEY_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: valkey
                  key: password
            - name: REDISCLI_AUTH
              value: $(VALKEY_PASSWORD)
          ports:
            - name: valkey
              containerPort: 6379
          volumeMounts: &mounts
            - name: data
              mountPath: /data
            - name: scripts
              mountPath: /scripts
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
          # A replica is Ready while it follows the primary.
          readinessProbe:
            exec:
              command: [sh, -c, "valkey-cli ROLE | grep -qxE 'master|connected'"]
            periodSeconds: 5
            timeoutSeconds: 5
        - name: sentinel
          image: valkey/valkey:8.1
          command: [bash, /scripts/sentinel.sh]
          env: *env
          ports:
            - name: sentinel
              containerPort: 26379
          volumeMounts: *mounts
          resources:
            requests:
              cpu: 20m
              memory: 32Mi
          readinessProbe:
            tcpSocket:
              port: sentinel
            periodSeconds: 5
      volumes:
        - name: scripts
          configMap:
            name: valkey
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: valkey-gp2
        resources:
          requests:
            storage: 1Gi
