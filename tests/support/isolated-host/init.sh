#!/bin/sh
# Prepares the new namespaces of an isolated host, prints "ready", and waits until standard input closes.
# Arguments: the host's scratch folder and its address. Nothing here affects the machine's own namespaces.
set -eu
folder=$1 address=$2

hostname node1
ip link set lo up
# The kernel may lack the dummy device. There is no default route, so nothing can leave.
ip link add node0 type bridge
ip address add "$address/24" dev node0
ip link set node0 up

# sysfs and the cgroup hierarchies are mounted again, so that they show these namespaces.
grep -E '^[^ ]+ /sys/fs/cgroup[^ ]* (tmpfs|cgroup2?) ' /proc/mounts > "$folder/cgroup-mounts"
umount --recursive --lazy /sys
mount -t sysfs -o ro sysfs /sys
while read -r source target type options _; do
  mkdir -p "$target"
  # Options of cgroup v2 are global, and a release agent can be set only once.
  case $type in cgroup) options=$(echo "$options" | sed 's/,release_agent=[^,]*//') ;; *) options=rw ;; esac
  mount -t "$type" -o "$options" "$source" "$target"
done < "$folder/cgroup-mounts"

for path in /run /var/lib /var/log /opt; do
  mkdir -p "$folder/root$path"
  mount --bind "$folder/root$path" "$path"
done
mkdir -p "$folder/etc/upper" "$folder/etc/work"
mount -t overlay -o "lowerdir=/etc,upperdir=$folder/etc/upper,workdir=$folder/etc/work" overlay /etc
rm -f /etc/hosts /etc/resolv.conf
printf '127.0.0.1 localhost\n%s node1\n' "$address" > /etc/hosts
printf 'nameserver %s\n' "$address" > /etc/resolv.conf

# Only the settings under /proc/sys/net belong to a namespace.
mount --bind /proc/sys/net /proc/sys/net
mount --rbind /proc/sys /proc/sys
mount -o remount,bind,ro /proc/sys
mount --make-rshared /

echo ready
exec cat > /dev/null
