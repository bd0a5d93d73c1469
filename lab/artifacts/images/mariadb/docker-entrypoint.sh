#!/bin/bash
# Behaves like the entry point of Docker's official image (MariaDB/mariadb-docker): gives up root,
# makes the data folder if there is none, and becomes the command.
set -eo pipefail

fail() {
  echo "$0: $*" >&2
  exit 1
}

if [[ $1 = -* ]]; then set -- mariadbd "$@"; fi
if [ "$1" != mariadbd ]; then exec "$@"; fi

for name in MARIADB_{MASTER_HOST,REPLICATION_USER,RANDOM_ROOT_PASSWORD,ROOT_PASSWORD_HASH,PASSWORD_HASH}; do
  if [ -n "${!name}" ]; then fail "The lab's image doesn't know $name. Name another tag, or load the real image: docs/lab.md."; fi
done

# Each variable also has MySQL's name, and …_FILE names a file with its value.
for name in ROOT_PASSWORD ROOT_HOST DATABASE USER PASSWORD; do
  value=
  for variable in {MYSQL,MARIADB}_$name; do
    file=${variable}_FILE
    if [ -n "${!file}" ]; then value=$(< "${!file}"); else value=${!variable:-$value}; fi
    unset "$file"
  done
  export "MARIADB_$name=$value"
done

data=$({ my_print_defaults --mysqld; printf '%s\n' "$@"; } | sed -n 's/^--datadir=//p' | tail -n 1)
mkdir -p "$data"
if [ "$(id -u)" = 0 ]; then
  find "$data" ! -user mysql -exec chown -h mysql: {} +
  exec gosu mysql "$0" "$@"
fi

as_text() { # a word as an SQL string
  local text=${1//\\/\\\\}
  printf "'%s'" "${text//\'/\'\'}"
}

accounts() {
  local host
  echo "SET sql_log_bin = 0; DROP USER IF EXISTS root@'127.0.0.1', root@'::1', root@$(as_text "$HOSTNAME");"
  for host in "${MARIADB_ROOT_HOST:-%}" localhost; do
    echo "GRANT ALL ON *.* TO root@$(as_text "$host") IDENTIFIED BY $(as_text "$MARIADB_ROOT_PASSWORD") WITH GRANT OPTION;"
  done
  echo "SET sql_log_bin = 1;"
  if [ -n "$MARIADB_DATABASE" ]; then echo "CREATE DATABASE IF NOT EXISTS \`$MARIADB_DATABASE\`;"; fi
  if [ -z "$MARIADB_USER" ] || [ -z "$MARIADB_PASSWORD" ]; then return; fi
  echo "CREATE USER $(as_text "$MARIADB_USER") IDENTIFIED BY $(as_text "$MARIADB_PASSWORD");"
  if [ -n "$MARIADB_DATABASE" ]; then echo "GRANT ALL ON \`${MARIADB_DATABASE//_/\\_}\`.* TO $(as_text "$MARIADB_USER");"; fi
}

# Scripts in initdb.d call this function, too.
docker_process_sql() { MYSQL_PWD=$MARIADB_ROOT_PASSWORD mariadb --user=root ${MARIADB_DATABASE:+--database="$MARIADB_DATABASE"} "$@"; }

initialise() {
  local server file
  if [ -z "$MARIADB_ROOT_PASSWORD$MARIADB_ALLOW_EMPTY_ROOT_PASSWORD$MYSQL_ALLOW_EMPTY_PASSWORD" ]; then
    fail "Set MARIADB_ROOT_PASSWORD or MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: there is no database in $data."
  fi
  mariadb-install-db --datadir="$data" --rpm --auth-root-authentication-method=normal --skip-test-db --skip-log-bin
  # Nobody may reach it before it is whole.
  "$@" --skip-networking --wsrep-on=OFF --skip-slave-start &
  server=$!
  until mariadb-admin --user=root ping &> /dev/null; do kill -0 $server; sleep 0.5; done
  accounts | MYSQL_PWD='' mariadb --user=root --init-command="SET sql_mode = ''"
  for file in /docker-entrypoint-initdb.d/*; do
    case $file in
      *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
      *.sql | *.sql.gz) zcat -f "$file" | docker_process_sql ;;
    esac
  done
  kill $server
  wait $server
}

if [ ! -d "$data/mysql" ]; then initialise "$@"; fi
exec "$@"
