# What a node of the unkind lab does before it starts containerd and the kubelet. Sourced by PID 1.

# Linux writes data back after 30 s by default. The host may be set to wait much longer.
write_back() {
  sleep 30
  sync -f /var/lib/containerd
}
service write-back write_back

export DBUS_SYSTEM_BUS_ADDRESS=unix:path=/run/logind.sock
/opt/zonefall/logind /run/logind.sock "$SHUTDOWN_GRACE" >> /var/log/zonefall/logind.log 2>&1 &
logind=$!
until [ -S /run/logind.sock ]; do sleep 0.02; done

before_shutdown() {
  kill -USR1 "$logind" && wait "$logind"
}
