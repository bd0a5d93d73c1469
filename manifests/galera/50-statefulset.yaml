# Three members, one in each zone. Without a zone, the other two are a majority and go on.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: galera
spec:
  serviceName: galera-pods
  replicas: 3
  # After all members were down, each needs the others to get ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: galera
  template:
    metadata:
      labels:
        app: galera
    spec:
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: galera
      containers:
        - name: mariadb
          image: mariadb:11.8
          command: [bash, /galera/start.sh]
          env:
            - name: POD_IP
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: MARIADB_ROOT_PASSWORD
              valueFrom: { secretKeyRef: { name: galera, key: root } }
            # Saves time at the first start. Remove it if you use time zones by name.
            - name: MARIADB_INITDB_SKIP_TZINFO
              value: '1'
          ports:
            - name: mysql
              containerPort: 3306
            - name: galera
              containerPort: 4567
          # A member that gives its data to another still serves clients.
          readinessProbe:
            exec:
              command:
                - bash
                - -c
                - |
                  MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb --skip-ssl -h 127.0.0.1 -u root \
                    -Ne "SHOW STATUS LIKE 'wsrep_local_state_comment'" | grep -qE 'Synced|Donor'
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 200m
              memory: 512Mi
          volumeMounts:
            - name: data
              mountPath: /var/lib/mysql
              subPath: mysql
            - name: galera
              mountPath: /etc/mysql/conf.d/galera.cnf
              subPath: galera.cnf
            - name: galera
              mountPath: /galera
      volumes:
        - name: galera
          configMap:
            name: galera
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: galera-gp3
        resources:
          requests:
            storage: 4Gi
