apiVersion: v1
kind: ConfigMap
metadata:
  name: valkey-cluster
data:
  # For the Job that forms the shards, and for the Deployment that moves their primaries back.
  layout.sh: |
    set -uo pipefail
    ask() { timeout 5 valkey-cli -h "$1.valkey-cluster" "${@:2}"; }
    role() { ask "$1" ROLE | head -n 1; }

    # The pods, sorted by zone. Shard N has the pod N of each zone, and its primary in the zone N.
    placed=$(
      for pod in valkey-cluster-{0..8}; do
        until zone=$(ask "$pod" INFO server 2> /dev/null | grep ^availability_zone:); do sleep 2; done
        echo "${zone//$'\r'/} $pod"
      done | sort
    )
    if [ "$(cut -d ' ' -f 1 <<< "$placed" | uniq -c | grep -c '^ *3 ')" != 3 ]; then
      echo "Each of 3 zones must have 3 pods, and pods know their zone only from Kubernetes 1.35 on: $placed"
      exit 1
    fi
    pods=($(cut -d ' ' -f 2 <<< "$placed"))
    primaries=("${pods[0]}" "${pods[4]}" "${pods[8]}")
