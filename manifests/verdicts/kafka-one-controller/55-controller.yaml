# The only controller. Without its zone, no partition gets a new leader.
apiVersion: v1
kind: Service
metadata:
  name: kafka-controller
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: kafka-controller
  ports:
    - name: controller
      port: 9093
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka-controller
spec:
  serviceName: kafka-controller
  replicas: 1
  selector:
    matchLabels:
      app: kafka-controller
  template:
    metadata:
      labels:
        app: kafka-controller
    spec:
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
      containers:
        - name: kafka
          image: apache/kafka:4.1.1
          env:
            - name: CLUSTER_ID
              value: em9uZWZhbGwtZXhhbXBsZQ
            - name: KAFKA_NODE_ID
              value: '100'
            - name: KAFKA_PROCESS_ROLES
              value: controller
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 100@kafka-controller-0.kafka-controller:9093
            - name: KAFKA_LISTENERS
              value: CONTROLLER://:9093
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: CONTROLLER
            - name: KAFKA_DEFAULT_REPLICATION_FACTOR
              value: '3'
            - name: KAFKA_MIN_INSYNC_REPLICAS
              value: '2'
            - name: KAFKA_LOG_DIRS
              value: /var/lib/kafka/data/log
            - name: KAFKA_HEAP_OPTS
              value: -Xmx192m
            - name: KAFKA_JVM_PERFORMANCE_OPTS
              value: -XX:+UseSerialGC -XX:TieredStopAtLevel=1
          ports:
            - name: controller
              containerPort: 9093
          volumeMounts:
            - name: data
              mountPath: /var/lib/kafka/data
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
          # Kafka doesn't flush this file when it formats a volume, and never starts again if a power cut empties it.
          startupProbe:
            exec:
              command:
                - sh
                - -c
                - cd /var/lib/kafka/data/log && test -s bootstrap.checkpoint && sync -f .
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 60
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: kafka-gp2
        resources:
          requests:
            storage: 1Gi
