# What sets the primary, always mysql-0, apart from its replicas.
apiVersion: v1
kind: ConfigMap
metadata:
  name: mysql-config
  namespace: mysql
  labels:
    app: mysql
data:
  # A new replica is a clone. Its GTIDs tell the primary which transactions it still needs.
  common.cnf: |
    [mysqld]
    plugin-load-add=mysql_clone.so
    gtid-mode=ON
    enforce-gtid-consistency=ON
  primary.cnf: |
    [mysqld]
    log-bin
  replica.cnf: |
    [mysqld]
    super-read-only
