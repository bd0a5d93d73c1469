#!/bin/bash
# Behaves as the entry point of the public images of Valkey and Redis.
set -eu
product=$(id -nu 999)

case $1 in -* | *.conf) set -- "$product-server" "$@" ;; esac
read -ra flags <<< "${VALKEY_EXTRA_FLAGS:-}"
as=()
if [[ $1 == "$product-server" && $EUID == 0 ]]; then
  chown -R 999 .
  as=(setpriv --reuid=999 --regid=999 --clear-groups)
fi
exec "${as[@]}" "$@" "${flags[@]}"
