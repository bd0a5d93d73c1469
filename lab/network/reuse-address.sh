#!/bin/bash
# A CNI plugin for addresses. As with the VPC CNI (IP_COOLDOWN_PERIOD), a released address rests for
# 30 s. After that, a pod of the same name on this machine gets it again. host-local does all else.
set -eu
COOLDOWN_SECONDS=30
HOST_LOCAL=${0%/*}/host-local
TAKEN=/var/lib/cni/networks/zonefall
RELEASED=/var/lib/cni/released

[[ ${CNI_ARGS-} =~ K8S_POD_NAMESPACE=([^;]+) ]] || exec "$HOST_LOCAL"
note=$RELEASED/${BASH_REMATCH[1]}
[[ $CNI_ARGS =~ K8S_POD_NAME=([^;]+) ]] || exec "$HOST_LOCAL"
mkdir -p "$note"
note+=/${BASH_REMATCH[1]}
exec 9< "$RELEASED"
flock 9

if [ "$CNI_COMMAND" = DEL ] && file=$(grep -rlsF "$CNI_CONTAINERID" "$TAKEN"); then
  echo "${file##*/} $EPOCHSECONDS" > "$note"
elif [ "$CNI_COMMAND" = ADD ] && [ -s "$note" ]; then
  read -r address since < "$note"
  if ((EPOCHSECONDS - since >= COOLDOWN_SECONDS)) && [ ! -e "$TAKEN/$address" ]; then
    # host-local would count on from this address, and so give out others that still rest.
    last=$(< "$TAKEN/last_reserved_ip.0")
    CNI_ARGS="$CNI_ARGS;IP=$address" "$HOST_LOCAL"
    printf %s "$last" > "$TAKEN/last_reserved_ip.0"
    exit
  fi
fi
exec "$HOST_LOCAL"
