# The MySQL of the Kubernetes tutorial, with its images: MySQL 5.7, and XtraBackup for the copies.
---
apiVersion: v1
kind: Namespace
metadata:
  name: mysql
---
# Volumes of a zone: the scheduler picks a node first, and the volume is made in its zone.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: mysql-gp2
provisioner: ebs.csi.aws.com
parameters:
  type: gp2
  encrypted: 'true'
volumeBindingMode: WaitForFirstConsumer
reclaimPolicy: Delete
mountOptions:
  - debug
---
# What sets the primary, always mysql-0, apart from its replicas.
apiVersion: v1
kind: ConfigMap
metadata:
  name: mysql-config
  namespace: mysql
  labels:
    app: mysql
data:
  master.cnf: |
    [mysqld]
    log-bin
  slave.cnf: |
    [mysqld]
    super-read-only
---
# Headless: gives each pod a name of its own. Writes go to mysql-0.mysql.
apiVersion: v1
kind: Service
metadata:
  name: mysql
  namespace: mysql
  labels:
    app: mysql
spec:
  clusterIP: None
  selector:
    app: mysql
  ports:
    - name: mysql
      port: 3306
---
# For reads: any server that is ready, the primary too.
apiVersion: v1
kind: Service
metadata:
  name: mysql-read
  namespace: mysql
  labels:
    app: mysql
spec:
  selector:
    app: mysql
  ports:
    - name: mysql
      port: 3306
---
# A primary, mysql-0, and asynchronous replicas of it, each with a volume of its own. There is no
# fail-over: without mysql-0 nobody can write.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mysql
  namespace: mysql
spec:
  serviceName: mysql
  replicas: 2
  selector:
    matchLabels:
      app: mysql
  template:
    metadata:
      labels:
        app: mysql
    spec:
      initContainers:
        # server-id 100 + ordinal, and the settings of a primary or of a replica.
        - name: init-mysql
          image: mysql:5.7
          command:
            - bash
            - -c
            - |
              set -euo pipefail
              ordinal=${HOSTNAME##*-}
              printf '[mysqld]\nserver-id=%d\n' $((100 + ordinal)) > /mnt/conf.d/server-id.cnf
              role=slave
              if [ "$ordinal" = 0 ]; then role=master; fi
              cp "/mnt/config-map/$role.cnf" /mnt/conf.d/
          volumeMounts:
            - name: conf
              mountPath: /mnt/conf.d
            - name: config-map
              mountPath: /mnt/config-map
        # A replica without data begins with a copy of its predecessor's.
        - name: clone-mysql
          image: gcr.io/google-samples/xtrabackup:1.0
          command:
            - bash
            - -c
            - |
              set -euo pipefail
              ordinal=${HOSTNAME##*-}
              if [ "$ordinal" = 0 ] || [ -d /var/lib/mysql/mysql ]; then exit 0; fi
              # What an earlier try may have left half done.
              find /var/lib/mysql -mindepth 1 -delete
              donor=mysql-$((ordinal - 1)).mysql
              ncat --recv-only "$donor" 3307 | xbstream -x -C /var/lib/mysql
              xtrabackup --prepare --target-dir=/var/lib/mysql
          volumeMounts:
            - name: data
              mountPath: /var/lib/mysql
              subPath: mysql
            - name: conf
              mountPath: /etc/mysql/conf.d
      containers:
        - name: mysql
          image: mysql:5.7
          env:
            - name: MYSQL_ALLOW_EMPTY_PASSWORD
              value: '1'
          ports:
            - name: mysql
              containerPort: 3306
          volumeMounts:
            - name: data
              mountPath: /var/lib/mysql
              subPath: mysql
            - name: conf
              mountPath: /etc/mysql/conf.d
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
          livenessProbe:
            exec:
              command: [mysqladmin, ping]
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            exec:
              # By TCP, as clients do.
              command: [mysql, -h, 127.0.0.1, -e, SELECT 1]
            initialDelaySeconds: 5
            periodSeconds: 2
            timeoutSeconds: 1
        # Has a fresh clone follow the primary from where the copy ends, then hands out copies.
        - name: xtrabackup
          image: gcr.io/google-samples/xtrabackup:1.0
          ports:
            - name: xtrabackup
              containerPort: 3307
          command:
            - bash
            - -c
            - |
              set -euo pipefail
              # The first process of a container ends on no signal that it doesn't ask for: without
              # this the pod would take its whole grace period to go.
              trap 'exit 0' TERM
              cd /var/lib/mysql
              start=
              if [ -s xtrabackup_slave_info ]; then
                # The donor was a replica: this is where it stood, as a statement to be continued.
                start=$(sed 's/[[:space:];]*$//' xtrabackup_slave_info)
              elif [ -s xtrabackup_binlog_info ]; then
                # The donor was the primary: this is where its own log stood.
                read -r file position _ < xtrabackup_binlog_info
                start="CHANGE MASTER TO MASTER_LOG_FILE='$file', MASTER_LOG_POS=$position"
              fi
              if [ -n "$start" ]; then
                until mysql -h 127.0.0.1 -e 'SELECT 1' > /dev/null; do sleep 1; done
                # Once only, also if this container dies on the way: the server remembers the rest.
                if [ -z "$(mysql -h 127.0.0.1 -e 'SHOW SLAVE STATUS')" ]; then
                  mysql -h 127.0.0.1 -e "$start, MASTER_HOST='mysql-0.mysql',
                    MASTER_USER='root', MASTER_PASSWORD='', MASTER_CONNECT_RETRY=10"
                fi
                mysql -h 127.0.0.1 -e 'START SLAVE'
                rm -f xtrabackup_slave_info xtrabackup_binlog_info
              fi
              ncat --listen --keep-open --send-only --max-conns=1 3307 -c \
                'xtrabackup --backup --slave-info --stream=xbstream --host=127.0.0.1 --user=root' &
              wait $!
          volumeMounts:
            - name: data
              mountPath: /var/lib/mysql
              subPath: mysql
            - name: conf
              mountPath: /etc/mysql/conf.d
          resources:
            requests:
              cpu: 100m
              memory: 100Mi
      volumes:
        - name: conf
          emptyDir: {}
        - name: config-map
          configMap:
            name: mysql-config
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        storageClassName: mysql-gp2
        resources:
          requests:
            storage: 10Gi
