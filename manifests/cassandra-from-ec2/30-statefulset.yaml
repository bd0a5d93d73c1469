# Takes over a ring from EC2 that has a rack for each zone, and two volumes for each node.
# It needs the ConfigMap cassandra-config with the instances' cassandra.yaml.
# Adapt the parts that are marked with CHANGE.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cassandra
  labels:
    app: cassandra
spec:
  serviceName: cassandra
  # CHANGE: one for each instance.
  replicas: 3
  selector:
    matchLabels:
      app: cassandra
  template:
    metadata:
      labels:
        app: cassandra
    spec:
      # Time for the drain below; without one the next start replays the commit log.
      terminationGracePeriodSeconds: 1800
      # The files belong to a user of the instances. This gives them to the image's group.
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
      volumes:
        - name: config
          configMap:
            name: cassandra-config
      containers:
        - name: cassandra
          # CHANGE: the version of your instances.
          image: cassandra:3.11
          command:
            - /bin/bash
            - -ec
            - |
              # The image rewrites its files, so they can't be mounted in their place.
              cp /config/* /etc/cassandra/
              # CHANGE: the rack of each instance, in the order of --from. A new pod needs a line too.
              case $HOSTNAME in
                cassandra-0) export CASSANDRA_RACK=1a ;;
                cassandra-1) export CASSANDRA_RACK=1b ;;
                cassandra-2) export CASSANDRA_RACK=1c ;;
              esac
              # Cassandra ends at once if its seed has no address, and a new name takes some seconds.
              until getent ahosts "$CASSANDRA_SEEDS" > /dev/null || ((SECONDS > 30)); do sleep 0.5; done
              exec docker-entrypoint.sh cassandra -f
          ports:
            - name: intra-node
              containerPort: 7000
            - name: tls-intra-node
              containerPort: 7001
            - name: jmx
              containerPort: 7199
            - name: cql
              containerPort: 9042
          resources:
            # nodetool is a second JVM in this container. A CPU limit would only slow both down.
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1Gi
          lifecycle:
            preStop:
              exec:
                command:
                  - /bin/sh
                  - -c
                  - nodetool drain
          env:
            # CHANGE: the heap and the resources of your instances.
            - name: MAX_HEAP_SIZE
              value: 512M
            - name: HEAP_NEWSIZE
              value: 100M
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # The image puts these and the pod's addresses into cassandra.yaml.
            - name: CASSANDRA_SEEDS
              value: cassandra-0.cassandra.$(NAMESPACE).svc.cluster.local
            # Ec2Snitch would need the metadata service, which pods often can't reach.
            - name: CASSANDRA_ENDPOINT_SNITCH
              value: GossipingPropertyFileSnitch
            # CHANGE: the datacenter that nodetool status shows.
            - name: CASSANDRA_DC
              value: us-east
          # This probe needs neither a password nor TLS.
          readinessProbe:
            tcpSocket:
              port: cql
            periodSeconds: 3
            timeoutSeconds: 5
          volumeMounts:
            - name: config
              mountPath: /config
            # CHANGE: each volume where the instances mount it.
            - name: cassandra-data
              mountPath: /mnt/data1
            - name: cassandra-data2
              mountPath: /mnt/data2
  # CHANGE: one for each volume of an instance, and no larger than it.
  volumeClaimTemplates:
    - metadata:
        name: cassandra-data
      spec:
        accessModes:
          - ReadWriteOnce
        storageClassName: migrated
        resources:
          requests:
            storage: 1Gi
    - metadata:
        name: cassandra-data2
      spec:
        accessModes:
          - ReadWriteOnce
        storageClassName: migrated
        resources:
          requests:
            storage: 1Gi
