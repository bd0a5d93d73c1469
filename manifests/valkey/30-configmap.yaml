apiVersion: v1
kind: ConfigMap
metadata:
  name: valkey
data:
  common.sh: |
    set -euo pipefail
    domain=$(hostname -d)
    me=$HOSTNAME.$domain
    members=(valkey-{0,1,2}."$domain")

    # Asks the Sentinels of the other pods. This pod's own may have missed a failover.
    find_primary() {
      local member
      for member in "${members[@]}"; do
        [ "$member" != "$me" ] || continue
        timeout 2 valkey-cli -h "$member" -p 26379 SENTINEL GET-MASTER-ADDR-BY-NAME main 2> /dev/null |
          grep -F ".$domain" && return
      done
      return 1
    }
  server.sh: |
    . /scripts/common.sh
    until primary=$(find_primary); do sleep 1; done
    role=()
    [ "$primary" = "$me" ] || role=(--replicaof "$primary" 6379)
    # Sentinel has the server rewrite this file in each failover.
    : > /data/valkey.conf
    exec valkey-server /data/valkey.conf "${role[@]}" --dir /data --appendonly yes \
      --replica-announce-ip "$me" --requirepass "$VALKEY_PASSWORD" --masterauth "$VALKEY_PASSWORD"
  sentinel.sh: |
    . /scripts/common.sh
    # Sentinel keeps its id, its peers and the current primary in this file.
    if [ ! -s /data/sentinel.conf ]; then
      primary=$(find_primary) || primary=${members[0]}
      until getent hosts "$primary" > /dev/null; do sleep 1; done
      cat > /data/sentinel.conf << END
    requirepass "$VALKEY_PASSWORD"
    sentinel resolve-hostnames yes
    sentinel announce-hostnames yes
    sentinel announce-ip $me
    sentinel monitor main $primary 6379 2
    sentinel auth-pass main "$VALKEY_PASSWORD"
    sentinel down-after-milliseconds main 5000
    sentinel failover-timeout main 15000
    END
    fi
    exec valkey-sentinel /data/sentinel.conf
