# The tutorial's MySQL, but for this: a commit waits for its replica. The other files are copies of
# those in ../mysql. As there, the primary is always mysql-0.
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
  # A transaction is shown to nobody, and acknowledged to nobody, before a replica has it in its relay
  # log (AFTER_SYNC). Without an answer for 10 s the primary goes on unprotected, until one is back.
  # As it ends on SIGTERM it acknowledges what still waits, so stop writes before you delete its pod for good.
  # "loose", as a server that only makes its data folder loads no plugin.
  primary.cnf: |
    [mysqld]
    log-bin
    plugin-load-add=semisync_source.so
    loose-rpl-semi-sync-source-enabled=ON
    loose-rpl-semi-sync-source-wait-point=AFTER_SYNC
    loose-rpl-semi-sync-source-timeout=10000
  replica.cnf: |
    [mysqld]
    super-read-only
    plugin-load-add=semisync_replica.so
    loose-rpl-semi-sync-replica-enabled=ON
    # After a power cut it gets again what of its relay log was not on the disk. Without this it
    # may not follow any more, like the tutorial's.
    relay-log-recovery=ON
