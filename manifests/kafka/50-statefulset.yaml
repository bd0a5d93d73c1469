# Three servers in three zones, each both a broker and a controller. A topic has a replica in each zone,
# and a write with acks=all waits for two of them. With acks=1, a zone's loss still loses writes.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka
spec:
  serviceName: kafka
  replicas: 3
  # No server gets ready without a majority of the controllers.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: kafka
  template:
    metadata:
      labels:
        app: kafka
    spec:
      # Two controllers in one zone would be a majority that is lost with it.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: kafka
      # The image would take the variables of a Service named kafka for settings.
      enableServiceLinks: false
      securityContext:
        fsGroup: 1000
      containers:
        - name: kafka
          image: apache/kafka:4.1.1
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: PASSWORD
              valueFrom:
                secretKeyRef:
                  name: kafka
                  key: password
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            # With more brokers than zones, the racks keep a partition's replicas in different zones.
            # Pods have this label from Kubernetes 1.35 on.
            - name: KAFKA_BROKER_RACK
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            # Make your own: kafka-storage.sh random-uuid
            - name: CLUSTER_ID
              value: em9uZWZhbGwtZXhhbXBsZQ
            - name: KAFKA_PROCESS_ROLES
              value: broker,controller
            - name: KAFKA_CONTROLLER_QUORUM_VOTERS
              value: 0@kafka-0.kafka:9093,1@kafka-1.kafka:9093,2@kafka-2.kafka:9093
            - name: KAFKA_LISTENERS
              value: CLIENT://:9092,CONTROLLER://:9093,INTERNAL://:9094
            - name: KAFKA_ADVERTISED_LISTENERS
              value: CLIENT://$(POD).kafka.$(NAMESPACE).svc.cluster.local:9092,INTERNAL://$(POD).kafka.$(NAMESPACE).svc.cluster.local:9094
            # Only clients log in. In your copy, also protect the two other listeners.
            - name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP
              value: CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT
            - name: KAFKA_CONTROLLER_LISTENER_NAMES
              value: CONTROLLER
            - name: KAFKA_INTER_BROKER_LISTENER_NAME
              value: INTERNAL
            - name: KAFKA_SASL_ENABLED_MECHANISMS
              value: PLAIN
            - name: KAFKA_LISTENER_NAME_CLIENT_PLAIN_SASL_JAAS_CONFIG
              value: org.apache.kafka.common.security.plain.PlainLoginModule required user_app="$(PASSWORD)";
            - name: KAFKA_DEFAULT_REPLICATION_FACTOR
              value: '3'
            - name: KAFKA_MIN_INSYNC_REPLICAS
              value: '2'
            # Kafka would take the volume's lost+found for a partition.
            - name: KAFKA_LOG_DIRS
              value: /var/lib/kafka/data/log
            # These two suit a small load on few cores.
            - name: KAFKA_HEAP_OPTS
              value: -Xmx320m
            - name: KAFKA_JVM_PERFORMANCE_OPTS
              value: -XX:+UseSerialGC -XX:TieredStopAtLevel=1
          ports:
            - name: client
              containerPort: 9092
            - name: controller
              containerPort: 9093
            - name: internal
              containerPort: 9094
          volumeMounts:
            - name: data
              mountPath: /var/lib/kafka/data
          resources:
            requests:
              cpu: 200m
              memory: 512Mi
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
          readinessProbe:
            tcpSocket:
              port: client
            periodSeconds: 5
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: kafka-gp2
        resources:
          requests:
            storage: 4Gi
