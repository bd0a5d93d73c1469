#!/bin/bash
# Behaves like the entry point of Docker's official image (docker-library/mysql): gives up root,
# makes the data folder if there is none, and becomes the command. No `set -u`, because it reads
# users' scripts into this shell.
set -eo pipefail

fail() {
  echo "$0: $*" >&2
  exit 1
}

if [[ $1 = -* ]]; then set -- mysqld "$@"; fi
if [ "$1" != mysqld ]; then exec "$@"; fi
for option; do
  if [[ $option =~ ^(-[V?]|--help|--version|--print-defaults)$ ]]; then exec "$@"; fi
done

# Only the server knows what its files, options and defaults add up to.
settings=$("$@" --verbose --help --log-bin-index="$(mktemp -u)") || fail 'mysqld refuses its settings.'
setting() { sed -n "s/^$1  *//p" <<< "$settings"; }
data=$(setting datadir)
socket=$(setting socket)

folders=("$data")
for name in socket pid-file general-log-file slow-query-log-file; do
  folders+=("$(dirname "$(setting $name)")")
done
if [[ $(setting secure-file-priv) = /* ]]; then folders+=("$(setting secure-file-priv)"); fi
mkdir -p "${folders[@]}"

# MYSQL_…_FILE names a file with the value, such as a mounted Secret. Perhaps only root can read it.
for name in MYSQL_ROOT_PASSWORD MYSQL_ROOT_HOST MYSQL_DATABASE MYSQL_USER MYSQL_PASSWORD; do
  file=${name}_FILE
  if [ -z "${!file}" ]; then continue; fi
  if [ -n "${!name}" ]; then fail "Set $name or $file, not both."; fi
  value=$(< "${!file}")
  export "$name=$value"
  unset "$file"
done

if [ "$(id -u)" = 0 ]; then
  find "${folders[@]}" ! -user mysql -exec chown -h mysql {} +
  exec gosu mysql "$0" "$@"
fi

as_root() { MYSQL_PWD=$root_password "$1" --socket="$socket" --host=localhost --user=root "${@:2}"; }

# Scripts in initdb.d call this function, too.
docker_process_sql() { as_root mysql ${MYSQL_DATABASE:+--database="$MYSQL_DATABASE"} "$@"; }

process_init_file() {
  local -A readers=([sql]=cat [gz]=zcat [bz2]=bzcat [xz]=xzcat [zst]=zstdcat)
  echo "$0: running $1"
  case $1 in
    *.sh) if [ -x "$1" ]; then "$1"; else . "$1"; fi ;;
    *.sql | *.sql.gz | *.sql.bz2 | *.sql.xz | *.sql.zst) "${readers[${1##*.}]}" < "$1" | docker_process_sql ;;
    *) echo "$0: ignoring $1" ;;
  esac
}

as_text() { # a word as an SQL string
  local text=${1//\\/\\\\}
  printf "'%s'" "${text//\'/\'\'}"
}

# Root's account is the only part of a new database that is not in the binary log.
root_statements() {
  local host=${MYSQL_ROOT_HOST:-%}
  echo "SET autocommit = 1, sql_log_bin = 0;"
  if [ "$host" != localhost ]; then
    echo "CREATE USER root@$(as_text "$host") IDENTIFIED BY $(as_text "$MYSQL_ROOT_PASSWORD");"
    echo "GRANT ALL ON *.* TO root@$(as_text "$host") WITH GRANT OPTION;"
  fi
  echo "ALTER USER root@localhost IDENTIFIED BY $(as_text "$MYSQL_ROOT_PASSWORD");"
}

user_statements() {
  if [ -n "$MYSQL_DATABASE" ]; then echo "CREATE DATABASE IF NOT EXISTS \`$MYSQL_DATABASE\`;"; fi
  if [ -z "$MYSQL_USER" ] || [ -z "$MYSQL_PASSWORD" ]; then return; fi
  echo "CREATE USER $(as_text "$MYSQL_USER")@'%' IDENTIFIED BY $(as_text "$MYSQL_PASSWORD");"
  if [ -n "$MYSQL_DATABASE" ]; then
    echo "GRANT ALL ON \`${MYSQL_DATABASE//_/\\_}\`.* TO $(as_text "$MYSQL_USER")@'%';"
  fi
}

initialise() {
  local root_password='' file
  if [ -z "$MYSQL_ROOT_PASSWORD$MYSQL_ALLOW_EMPTY_PASSWORD$MYSQL_RANDOM_ROOT_PASSWORD" ]; then
    fail "Set MYSQL_ROOT_PASSWORD, MYSQL_ALLOW_EMPTY_PASSWORD or MYSQL_RANDOM_ROOT_PASSWORD: there is no database in $data."
  fi
  if [ "$MYSQL_USER" = root ]; then fail 'MYSQL_USER must not be root.'; fi
  # A time zone with a name is unknown until its tables are filled.
  set -- "$@" --default-time-zone=SYSTEM
  "$@" --initialize-insecure
  # Nobody may reach it before it is whole.
  "$@" --daemonize --skip-networking
  if [ -z "$MYSQL_INITDB_SKIP_TZINFO" ]; then
    mysql_tzinfo_to_sql /usr/share/zoneinfo | as_root mysql --database=mysql
  fi
  if [ -n "$MYSQL_RANDOM_ROOT_PASSWORD" ]; then
    MYSQL_ROOT_PASSWORD=$(head -c 24 /dev/urandom | base64)
    export MYSQL_ROOT_PASSWORD
    echo "GENERATED ROOT PASSWORD: $MYSQL_ROOT_PASSWORD"
  fi
  root_statements | as_root mysql
  root_password=$MYSQL_ROOT_PASSWORD
  user_statements | as_root mysql
  for file in /docker-entrypoint-initdb.d/*; do
    if [ -e "$file" ]; then process_init_file "$file"; fi
  done
  if [ -n "$MYSQL_ONETIME_PASSWORD" ]; then as_root mysql -e "ALTER USER root@'%' PASSWORD EXPIRE"; fi
  as_root mysqladmin shutdown
}

if [ ! -d "$data/mysql" ]; then initialise "$@"; fi
# Oracle's programs look for the socket here if they read no settings.
if [ "$socket" != /var/lib/mysql/mysql.sock ]; then ln -sf "$socket" /var/lib/mysql/mysql.sock || true; fi
exec "$@"
