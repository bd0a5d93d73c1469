apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
data:
  patroni.yaml: |
    scope: {{ .Release.Name }}
    kubernetes:
      use_endpoints: true
      labels:
        app: {{ .Release.Name }}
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
        synchronous_mode: {{ .Values.synchronousCommits }}
        # Without this, commits stop waiting while no standby is healthy.
        synchronous_mode_strict: {{ .Values.synchronousCommits }}
        postgresql:
          # An old primary drops the writes that nobody else has, and follows the new one.
          use_pg_rewind: true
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
