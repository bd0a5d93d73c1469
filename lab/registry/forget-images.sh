#!/bin/bash
# Removes each name under which this node has another image than the registry, so that the next pod
# pulls it. The old image keeps its id, and its containers go on.
set -euo pipefail
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
list=/opt/zonefall/images/.digests
# A node without containerd runs this script when it starts that.
[ -s $list ] && [ -S /run/containerd/containerd.sock ] || exit 0
declare -A served
while read -r name digest; do served[$name]=$digest; done < $list
ctr --namespace k8s.io images ls | while read -r name _ digest _; do
  [ "${served[$name]:-$digest}" = "$digest" ] || ctr --namespace k8s.io images rm "$name"
done
