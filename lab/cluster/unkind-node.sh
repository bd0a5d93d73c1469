# What a node of the unkind lab does before it starts containerd and the kubelet. Sourced by PID 1.

# Linux writes data back when it is 30 s old, by default. The host may be set to wait much longer.
write_back() {
  local store=/var/lib/containerd pulled synced=
  while sleep 5; do
    pulled=$(stat -c %Y $store/io.containerd.content.v1.content/ingest) || continue
    if [ "$pulled" != "$synced" ] && ((EPOCHSECONDS - pulled >= 30)); then
      sync -f $store
      synced=$pulled
    fi
  done
}
service write-back write_back

export DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/logind.sock
/opt/zonefall/logind /run/logind.sock "$SHUTDOWN_GRACE" >> /var/log/zonefall/logind.log 2>&1 &
logind=$!
until [ -S /run/logind.sock ]; do sleep 0.02; done

before_shutdown() {
  kill -USR1 "$logind" && wait "$logind"
}
