# Lets the kubelet count NODE_CPUS processors and NODE_MIB of memory. Containers mount their own
# /proc and /sys, so they still see what the host has.
sed "s/^MemTotal:.*/MemTotal: $((NODE_MIB * 1024)) kB/" /proc/meminfo > /run/meminfo
mount --bind /run/meminfo /proc/meminfo
cpus=/sys/devices/system/cpu
mkdir /run/cpu
cp $cpus/{online,possible,present} /run/cpu
seq -f /run/cpu/cpu%.0f 0 $((NODE_CPUS - 1)) | xargs mkdir
mount --bind /run/cpu $cpus
[ ! -d /sys/devices/system/node ] || mount -t tmpfs node /sys/devices/system/node

# A pod that asks for 48 processors would starve the kubelet and the clients of the few real ones.
# So all pods together weigh at most as much as two processors, and each as much as half of one.
limit_weights() {
  local top=/sys/fs/cgroup/cpu/$CGROUP name=cpu.shares all=2048 most file weight
  [ "$CGROUP_VERSION" = 1 ] || top=/sys/fs/cgroup name=cpu.weight all=79
  for file in "$top"/kubepods{,/*,/*/*}/$name; do
    [ "$file" = "$top/kubepods/$name" ] && most=$all || most=$((all / 4))
    [ -e "$file" ] && read -r weight < "$file" && ((weight > most)) && echo $most > "$file"
  done
}
service cpu-weights limit_weights
