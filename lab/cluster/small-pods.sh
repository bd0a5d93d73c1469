# Beside a busy pod that asks for 500m, a pod that asks for 20m gets 75m of a real node's two
# processors. A machine of the lab has only a part of one, so that share would starve the clients.
# So each pod with a request weighs at least as much as an eighth of a processor.
raise_weights() {
  local top=/sys/fs/cgroup/cpu/$CGROUP name=cpu.shares least=128 file weight
  [ "$CGROUP_VERSION" = 1 ] || top=/sys/fs/cgroup name=cpu.weight least=5
  while sleep 2; do
    for file in "$top"/kubepods/burstable/*/$name; do
      [ -e "$file" ] && read -r weight < "$file" && ((weight < least)) && echo $least > "$file"
    done
  done
}
service small-pods raise_weights
