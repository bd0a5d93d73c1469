#!/bin/bash
# Behaves as the entry point of Docker's official image: on an empty volume it creates the root user
# and runs /docker-entrypoint-initdb.d. Of a configuration file it reads only dbPath and bindIp.
set -euo pipefail
shopt -s nullglob

[[ $1 != -* ]] || set -- mongod "$@"
[ "$1" = mongod ] || exec "$@"
if ((EUID == 0)); then
  chown -R mongodb /data/db /data/configdb
  exec setpriv --reuid=mongodb --regid=mongodb --clear-groups "$0" "$@"
fi

# The flags and the configuration file, merged by mongod itself. The new flag comes first, because
# some charts wait until `ps` shows their own command line, and take that for the final server.
settings=$(mongod --outputConfig "${@:2}")
setting() { sed -nE "s/^ +($1): //p" <<< "$settings"; }
data=$(setting dbPath)
data=${data:-/data/db}
[ -n "$(setting 'bindIp|bindIpAll')" ] || set -- "$@" --bind_ip_all

for name in MONGO_INITDB_ROOT_{USERNAME,PASSWORD}; do
  file=${name}_FILE
  [ -z "${!file:-}" ] || export "$name=$(< "${!file}")"
done
user=${MONGO_INITDB_ROOT_USERNAME:-}
if [ "${user:+set}" != "${MONGO_INITDB_ROOT_PASSWORD:+set}" ]; then
  echo 'Set both MONGO_INITDB_ROOT_USERNAME and MONGO_INITDB_ROOT_PASSWORD, or neither.' >&2
  exit 1
fi
[[ -z $user || " $* " == *' --auth '* ]] || set -- "$@" --auth

scripts=(/docker-entrypoint-initdb.d/*)
if [[ -n $user${scripts[*]} && ! -e $data/WiredTiger ]]; then
  first=(mongod --dbpath "$data")
  # A user can be created only outside a replica set that has not been initiated.
  [[ -n $user || -z $(setting replSet) ]] || first+=(--replSet "$(setting replSet)")
  "${first[@]}" &
  server=$!
  until (: > /dev/tcp/127.0.0.1/27017) 2> /dev/null; do kill -0 $server; sleep 1; done
  [ -z "$user" ] || mongosh --quiet admin --eval '
    const { MONGO_INITDB_ROOT_USERNAME: user, MONGO_INITDB_ROOT_PASSWORD: pwd } = process.env
    db.createUser({ user, pwd, roles: ["root"] })'
  export MONGO_INITDB_DATABASE=${MONGO_INITDB_DATABASE:-test}
  for script in "${scripts[@]}"; do
    [[ $script != *.sh ]] || source "$script"
    [[ $script != *.js ]] || mongosh --quiet "$MONGO_INITDB_DATABASE" "$script"
  done
  kill $server
  wait $server
fi
exec "$@"
