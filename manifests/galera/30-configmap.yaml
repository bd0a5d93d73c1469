# MariaDB with Galera. Every member takes writes, and a commit waits until all members have received it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: galera
data:
  galera.cnf: |
    [mariadbd]
    wsrep-on=ON
    wsrep-provider=/usr/lib/galera/libgalera_smm.so
    wsrep-cluster-address=gcomm://galera-0.galera-pods,galera-1.galera-pods,galera-2.galera-pods
    # With the default, rsync, a member takes no writes while it gives its data to another.
    wsrep-sst-method=mariabackup
    binlog-format=ROW
    innodb-autoinc-lock-mode=2
    # Many guides turn this off. Then commits are lost if all members crash together.
    innodb-flush-log-at-trx-commit=1
  start.sh: |
    # Joins the cluster, or starts it. Only one member may ever start it: two clusters never merge.
    set -euo pipefail
    trap 'exit 0' TERM
    data=/var/lib/mysql

    serve() { exec docker-entrypoint.sh mariadbd --wsrep-node-address="$POD_IP" "$@"; }

    # UP, DOWN or SILENT for each pod that exists. A silent one may be in a cluster.
    members() {
      local member answer
      for member in $(getent hosts galera-pods | cut -d ' ' -f 1); do
        if answer=$(timeout 2 bash -c ": < /dev/tcp/$member/3306" 2>&1); then echo UP
        elif [[ $answer = *refused* ]]; then echo DOWN
        else echo SILENT; fi
      done
    }

    # The member that stopped last has all writes. At the very first start, nobody has any.
    may_start_cluster() {
      if [ -e $data/grastate.dat ]; then grep -q 'safe_to_bootstrap: 1' $data/grastate.dat
      else [ "$HOSTNAME" = galera-0 ]; fi
    }

    # This file is left after a crash. With it, members find one another again even if all have crashed.
    if [ -e $data/gvwstate.dat ]; then
      position=$(mariadbd --user=mysql --skip-ssl --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p') || true
      serve ${position:+--wsrep-start-position="$position"}
    fi

    while true; do
      case $(members) in
        # With this folder, the image makes no database of its own. The member gets a copy.
        *UP*) mkdir -p $data/mysql; serve ;;
        *SILENT*) ;;
        *DOWN*) if may_start_cluster; then serve --wsrep-new-cluster; fi ;;
      esac
      sleep 2
    done
