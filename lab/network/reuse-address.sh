#!/bin/bash
# A CNI plugin for addresses. As with the VPC CNI (IP_COOLDOWN_PERIOD), a released address rests for
# 30 s. After that, a pod of the same name on this machine gets it again. host-local does all else.
set -eu
COOLDOWN_SECONDS=30
HOST_LOCAL=${0%/*}/host-local
TAKEN=/var/lib/cni/networks/zonefall
RELEASED=/var/lib/cni/released

address_of_container() {
  local file
  file=$(grep -rlsF "$CNI_CONTAINERID" "$TAKEN") && echo "${file##*/}"
}

# The hardware address follows from the address. Otherwise the node and its pods would send to that
# of an earlier pod until their ARP entries expire. The VPC CNI routes to each pod, and has no such gap.
derive_hardware_address() {
  local address bytes
  address=$(address_of_container)
  IFS=. read -ra bytes <<< "$address"
  nsenter --net="$CNI_NETNS" \
    ip link set "$CNI_IFNAME" address "$(printf 02:00:%02x:%02x:%02x:%02x "${bytes[@]}")"
}

[[ ${CNI_ARGS-} =~ K8S_POD_NAMESPACE=([^;]+) ]] || exec "$HOST_LOCAL"
note=$RELEASED/${BASH_REMATCH[1]}
[[ $CNI_ARGS =~ K8S_POD_NAME=([^;]+) ]] || exec "$HOST_LOCAL"
mkdir -p "$note"
note+=/${BASH_REMATCH[1]}
exec 9< "$RELEASED"
flock 9

if [ "$CNI_COMMAND" = DEL ] && address=$(address_of_container); then
  echo "$address $EPOCHSECONDS" > "$note"
elif [ "$CNI_COMMAND" = ADD ] && [ -s "$note" ]; then
  read -r address since < "$note"
  if ((EPOCHSECONDS - since >= COOLDOWN_SECONDS)) && [ ! -e "$TAKEN/$address" ]; then
    last=$(< "$TAKEN/last_reserved_ip.0")
    CNI_ARGS+=";IP=$address"
  fi
fi
"$HOST_LOCAL"
# host-local would count on from the old address, and so give out others that still rest.
[ -z "${last-}" ] || printf %s "$last" > "$TAKEN/last_reserved_ip.0"
[ "$CNI_COMMAND" != ADD ] || derive_hardware_address
