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
          image: mysql:8.4
          command:
            - bash
            - -c
            - |
              set -euo pipefail
              ordinal=${HOSTNAME##*-}
              printf '[mysqld]\nserver-id=%d\n' $((100 + ordinal)) > /mnt/conf.d/server-id.cnf
              role=replica
              if [ "$ordinal" = 0 ]; then role=primary; fi
              cp /mnt/config-map/common.cnf "/mnt/config-map/$role.cnf" /mnt/conf.d/
          volumeMounts:
            - name: conf
              mountPath: /mnt/conf.d
            - name: config-map
              mountPath: /mnt/config-map
        # A replica without data begins with a copy of its predecessor's, made by MySQL's clone plugin.
        - name: clone-mysql
          image: mysql:8.4
          command:
            - bash
            - -c
            - |
              set -euo pipefail
              ordinal=${HOSTNAME##*-}
              if [ "$ordinal" = 0 ] || [ -d /mnt/data/mysql/mysql ]; then exit 0; fi
              donor=mysql-$((ordinal - 1)).mysql
              # An earlier try may have left its work half done.
              work=/mnt/data/clone
              rm -rf $work
              install -d -o mysql -g mysql $work

              # Runs statements on a server that nobody else can reach.
              run_on() {
                mysqld --datadir="$1" --skip-networking --skip-replica-start --super-read-only=OFF &
                until mysqladmin ping &> /dev/null; do kill -0 $!; sleep 0.2; done
                mysql -e "$2; SHUTDOWN"
                wait $!
              }

              # Only a server can receive a copy, so an empty one does.
              mysqld --no-defaults --user=mysql --initialize-insecure --datadir=$work/empty
              until mysqladmin -h "$donor" --connect-timeout=2 ping; do sleep 1; done
              run_on $work/empty "SET GLOBAL clone_valid_donor_list = '$donor:3306';
                CLONE INSTANCE FROM root@'$donor':3306 IDENTIFIED BY '' DATA DIRECTORY = '$work/copy'"
              # By default a replica gives its primary up for good after 10 tries. An outage of a zone lasts longer.
              run_on $work/copy "RESET REPLICA ALL;
                CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'mysql-0.mysql', SOURCE_USER = 'root',
                  SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 10, SOURCE_RETRY_COUNT = 86400"
              # The copy gets its name only when all of it is on the disk.
              rm -rf $work/empty
              sync -f $work
              mv -T $work/copy /mnt/data/mysql
              rmdir $work
          volumeMounts:
            - name: data
              mountPath: /mnt/data
            - name: conf
              mountPath: /etc/mysql/conf.d
      containers:
        - name: mysql
          image: mysql:8.4
          env:
            - name: MYSQL_ALLOW_EMPTY_PASSWORD
              value: '1'
            # Saves time at the first start. Remove it if you use time zones by name.
            - name: MYSQL_INITDB_SKIP_TZINFO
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
          # A server that is killed while it makes its data folder never starts again.
          startupProbe:
            exec:
              command: [mysqladmin, -h, 127.0.0.1, ping]
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 150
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
