# MySQL with group replication. The members elect the primary, so no member has a setting that makes it one.
apiVersion: v1
kind: ConfigMap
metadata:
  name: mysql-group
  namespace: mysql
  labels:
    app: mysql
data:
  group.cnf: |
    [mysqld]
    # Group replication needs these three.
    log-bin=binlog
    gtid-mode=ON
    enforce-gtid-consistency=ON
    plugin-load-add=group_replication.so
    # A member gets a clone if the others' binary logs no longer have what it lacks.
    plugin-load-add=mysql_clone.so
    group-replication-group-name=5ca1ab1e-0000-4000-8000-000000000001
    # group.sh makes the server join, because only group.sh can tell whether there is a group to join.
    group-replication-start-on-boot=OFF
    group-replication-autorejoin-tries=0
    # A server outside the group must refuse writes: nobody else would get them. The group opens its primary itself.
    super-read-only=ON
    # By default a member that left the group locks out all users but administrators, also after it has joined again.
    group-replication-exit-state-action=READ_ONLY
    # By default this cache alone grows to 1 GiB, which is all that the pod requests.
    group-replication-message-cache-size=128M
    # A power cut can damage the relay log. Without this the member then never joins again.
    relay-log-recovery=ON
    # A short break of the network must not cost a member its place.
    group-replication-member-expel-timeout=30
    # A member that doesn't reach the majority leaves the group after a minute. By default it waits for ever, and after
    # an outage of two zones there would be no group to join, and nobody could start a new one. A shorter time is dangerous:
    # slow DNS can separate healthy members for 20 s.
    group-replication-unreachable-majority-timeout=60
    # By default only the pod's own subnet may connect, and that is the subnet of one zone.
    group-replication-ip-allowlist=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
  mysqld.sh: |
    # Starts the server with the settings that differ between the members.
    set -euo pipefail
    # /etc/hosts has this pod's address and full name. Its domain is that of the other members, too.
    # `getent hosts` would ask for IPv6 first, and the image answers that with a local address and no domain.
    # The file is empty for a moment whenever the kubelet starts another container of the pod.
    until read -r address _ name < <(getent ahostsv4 "$HOSTNAME") && [[ $name == *.* ]]; do sleep 1; done
    domain=${name#*.}
    # Members know one another by address. With names they look up a lost member again and again, and stand still
    # meanwhile. If a DNS server was lost with it, they lose sight of one another, and may never remove that member.
    exec docker-entrypoint.sh mysqld \
      --server-id=$((100 + ${HOSTNAME##*-})) \
      --report-host="$name" \
      --group-replication-local-address="$address:33061" \
      --group-replication-group-seeds="mysql-0.$domain:33061,mysql-1.$domain:33061,mysql-2.$domain:33061"
  group.sh: |
    # Brings this pod's server into the group whenever it is in none. MySQL doesn't do that after all members were
    # down, or two of three. Then the member that has the transactions of all others must start a new group.
    set -uo pipefail

    sql() { mysql --host="$1" --connect-timeout=2 --skip-column-names --batch --execute="$2"; }

    # Whether a server is in a group, and all transactions that it has executed or received. BLOCKED means that it
    # doesn't reach the majority of its group.
    ask() {
      sql "$1" "SELECT
        CASE WHEN SUM(member_state = 'UNREACHABLE') * 2 >= COUNT(*) THEN 'BLOCKED'
          WHEN SUM(member_id = @@server_uuid AND member_state IN ('ONLINE', 'RECOVERING')) THEN 'ONLINE'
          ELSE 'OUT' END,
        REPLACE(CONCAT_WS(',', @@gtid_executed, (SELECT received_transaction_set
          FROM performance_schema.replication_connection_status
          WHERE channel_name = 'group_replication_applier')), '\n', '')
        FROM performance_schema.replication_group_members"
    }

    # `start ON` starts a new group, `start OFF` joins one.
    start() {
      echo "Starting group replication, bootstrap $1."
      mysql --host=127.0.0.1 --force --execute="
        STOP GROUP_REPLICATION;
        SET GLOBAL group_replication_bootstrap_group = $1;
        START GROUP_REPLICATION USER = 'root';
        SET GLOBAL group_replication_bootstrap_group = OFF"
    }

    # Whether this is the first start of all: mysql-0 is empty, and its Service leads to no other pod.
    is_first() {
      [ "$HOSTNAME" = mysql-0 ] && [ -z "$mine" ] &&
        [ "$(getent ahostsv4 mysql | cut -d ' ' -f 1)" = "$(getent ahostsv4 mysql-0 | cut -d ' ' -f 1)" ]
    }

    bring_in() {
      local me mine state theirs other others='' has_all=1
      read -r me mine < <(ask 127.0.0.1) || return
      if [ "$me" = ONLINE ]; then return; fi
      if is_first; then start ON; return; fi
      for other in mysql-0 mysql-1 mysql-2; do
        if [ "$other" = "$HOSTNAME" ]; then continue; fi
        read -r state theirs < <(ask "$other.mysql") || state=SILENT
        others+=" $state"
        # If two members have the same transactions, the first one counts as the one with more.
        [ "$(sql 127.0.0.1 "SELECT GTID_SUBSET('$theirs', '$mine') AND
          ('$HOSTNAME' < '$other' OR NOT GTID_SUBSET('$mine', '$theirs'))")" = 1 ] || has_all=0
      done
      # In all other cases it waits: a silent member may be in a group, or have more than the others.
      case "$me$others" in
        OUT*ONLINE*) start OFF ;;
        'OUT OUT OUT') if [ $has_all = 1 ]; then start ON; fi ;;
      esac
    }

    # Bash reacts to the end of its pod only while it waits.
    trap 'exit 0' TERM
    while true; do bring_in; sleep 2; done &
    wait
