#!/bin/bash
# The entry point of Docker's official image, as its users know it: puts CASSANDRA_… of the
# environment into Cassandra's configuration, gives up root, and becomes the command.
set -euo pipefail

if [ $# = 0 ] || [ "${1#-}" != "$1" ]; then set -- cassandra -f "$@"; fi
if [ "$1" != cassandra ]; then exec "$@"; fi

if [ "$(id -u)" = 0 ]; then
  chown -R cassandra /var/lib/cassandra /var/log/cassandra "$CASSANDRA_CONF"
  exec gosu cassandra "$0" "$@"
fi

yaml=$CASSANDRA_CONF/cassandra.yaml

# A mounted file can be written to, but not replaced.
rewrite() { # file, sed expression …
  local file=$1 content
  shift
  content=$(sed -E "$@" "$file")
  printf '%s\n' "$content" > "$file"
}

# Like the original, it adds no line: the file must have the key, at least as a comment.
set_key() { # key, value
  rewrite "$yaml" "s|^(# )?$1:.*|$1: ${2//|/\\|}|"
}

# Not in the original: when a write counts as written.
case ${CASSANDRA_COMMITLOG_SYNC:-} in
  '' | periodic) ;;
  batch)
    set_key commitlog_sync batch
    rewrite "$yaml" '/^commitlog_sync_period/d'
    if [[ $CASSANDRA_VERSION == 3.* ]]; then echo 'commitlog_sync_batch_window_in_ms: 2' >> "$yaml"; fi
    ;;
  *)
    echo "CASSANDRA_COMMITLOG_SYNC must be periodic or batch, not $CASSANDRA_COMMITLOG_SYNC." >&2
    exit 1
    ;;
esac

own_address() { hostname -i | cut -d' ' -f1; }

listen=${CASSANDRA_LISTEN_ADDRESS-auto}
if [ "$listen" = auto ]; then listen=$(own_address); fi
broadcast=${CASSANDRA_BROADCAST_ADDRESS-$listen}
if [ "$broadcast" = auto ]; then broadcast=$(own_address); fi
CASSANDRA_LISTEN_ADDRESS=$listen
CASSANDRA_BROADCAST_ADDRESS=$broadcast
CASSANDRA_RPC_ADDRESS=${CASSANDRA_RPC_ADDRESS-0.0.0.0}
CASSANDRA_BROADCAST_RPC_ADDRESS=${CASSANDRA_BROADCAST_RPC_ADDRESS:-$broadcast}
seeds=${CASSANDRA_SEEDS:-${CASSANDRA_NAME:+cassandra}}
seeds=${seeds:-$broadcast}

rewrite "$yaml" "s|(- seeds:).*|\1 \"$seeds\"|"
for key in broadcast_address broadcast_rpc_address cluster_name endpoint_snitch listen_address \
  num_tokens rpc_address start_rpc; do
  variable=CASSANDRA_${key^^}
  if [ -n "${!variable:-}" ]; then set_key "$key" "${!variable}"; fi
done
for key in dc rack; do
  variable=CASSANDRA_${key^^}
  if [ -n "${!variable:-}" ]; then
    rewrite "$CASSANDRA_CONF/cassandra-rackdc.properties" "s|^$key=.*|$key=${!variable}|"
  fi
done

exec "$@"
