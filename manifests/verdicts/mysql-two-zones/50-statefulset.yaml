# Three members in two zones: mysql-0 in one, the majority in the other.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mysql
  namespace: mysql
spec:
  serviceName: mysql
  replicas: 3
  # After all members were down, each needs the others to get ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: mysql
  template:
    metadata:
      labels:
        app: mysql
    spec:
      affinity:
        # The nodes for databases are in two zones.
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: topology.kubernetes.io/zone
                    operator: In
                    values: [us-east-1a, us-east-1b]
        # No other member shares the zone of the first primary. This only makes the run repeatable.
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: topology.kubernetes.io/zone
              labelSelector:
                matchLabels:
                  statefulset.kubernetes.io/pod-name: mysql-0
      # Members stand still while they look up a name. If a DNS server is lost with its zone, half of the look-ups
      # wait for it: by default 5 s each time, with this 1 s.
      dnsConfig:
        options:
          - name: timeout
            value: '1'
      initContainers:
        # Makes the data folder without the group's settings: a server that refuses writes can't make it. There
        # is no binary log, because a member that has transactions of its own can't join.
        - name: make-data
          image: mysql:8.4
          command:
            - bash
            - -c
            - |
              set -euo pipefail
              if [ -d /var/lib/mysql/mysql ]; then exit 0; fi
              docker-entrypoint.sh mysqld --skip-log-bin --bind-address=127.0.0.1 &
              until mysql -h 127.0.0.1 -e 'SELECT 1' &> /dev/null; do kill -0 $!; sleep 1; done
              mysqladmin -h 127.0.0.1 shutdown
              wait
          env:
            - name: MYSQL_ALLOW_EMPTY_PASSWORD
              value: '1'
            # Saves time at the first start. Remove it if you use time zones by name.
            - name: MYSQL_INITDB_SKIP_TZINFO
              value: '1'
          volumeMounts:
            - name: data
              mountPath: /var/lib/mysql
              subPath: mysql
      containers:
        - name: mysql
          image: mysql:8.4
          command: [bash, /group/mysqld.sh]
          # A primary that ends while clients write to it hangs for 50 s, so it must refuse writes first.
          lifecycle:
            preStop:
              exec:
                command: [mysql, -h, 127.0.0.1, -e, SET GLOBAL super_read_only = ON]
          ports:
            - name: mysql
              containerPort: 3306
            - name: group
              containerPort: 33061
          volumeMounts:
            - name: data
              mountPath: /var/lib/mysql
              subPath: mysql
            - name: group
              mountPath: /etc/mysql/conf.d/group.cnf
              subPath: group.cnf
            - name: group
              mountPath: /group
          resources:
            requests:
              cpu: 250m
              memory: 640Mi
          # A member is Ready once it is in the group and has caught up. So a rolling update takes one member after another.
          readinessProbe:
            exec:
              command:
                - bash
                - -c
                - |
                  mysql -h 127.0.0.1 -Ne "SELECT member_state FROM performance_schema.replication_group_members
                    WHERE member_id = @@server_uuid" | grep -qx ONLINE
            periodSeconds: 3
            timeoutSeconds: 3
        - name: group
          image: mysql:8.4
          command: [bash, /group/group.sh]
          volumeMounts:
            - name: group
              mountPath: /group
          resources:
            requests:
              cpu: 50m
              memory: 50Mi
      volumes:
        - name: group
          configMap:
            name: mysql-group
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: mysql-gp2
        resources:
          requests:
            storage: 10Gi
