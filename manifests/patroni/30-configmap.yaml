# Patroni with its default, asynchronous replication. A failover can lose acknowledged writes.
apiVersion: v1
kind: ConfigMap
metadata:
  name: patroni
data:
  patroni.yaml: |
    scope: patroni
    kubernetes:
      use_endpoints: true
      labels:
        app: patroni
      ports:
        - name: postgresql
          port: 5432
    restapi:
      listen: 0.0.0.0:8008
    bootstrap:
      initdb:
        - encoding: UTF8
        - locale: C.UTF-8
        - data-checksums
      # Read only at the first start. Later, use patronictl edit-config.
      dcs:
        synchronous_mode: false
        postgresql:
          # An old primary drops the writes that nobody else has, and follows the new one.
          use_pg_rewind: true
          # After many writes, it may no longer have the log that a rewind needs. It then takes a new copy.
          remove_data_directory_on_rewind_failure: true
          parameters:
            # By default a server waits a minute for a silent one.
            wal_sender_timeout: 15s
            wal_receiver_timeout: 15s
    postgresql:
      listen: 0.0.0.0:5432
      bin_dir: /usr/lib/postgresql/17/bin
      data_dir: /home/postgres/pgdata/data
      pgpass: /tmp/pgpass
      basebackup:
        checkpoint: fast
      parameters:
        unix_socket_directories: /tmp
      pg_hba:
        - host all all all scram-sha-256
        - host replication standby all scram-sha-256
