# shellcheck shell=bash
# Unmounts a file system. Follows mount-point.sh. It is first bind-mounted under /run/medic-mounts to keep it alive.
# The rollback can then restore even a file system that exists only in memory, such as a tmpfs.
#
# From path.sh and frame.sh: real, dir
declare -g real dir

# Stops if there is nothing to unmount.
check() {
  must_be_mounted
}

# The mount point may be a directory or a file, and the one that keeps it must be the same.
apply() {
  local kept=/run/medic-mounts/${dir##*/}
  mkdir -p "${kept%/*}"
  if [ -d "$real" ]; then
    mkdir "$kept"
  else
    : > "$kept"
  fi
  mount --bind "$real" "$kept" || return
  if ! umount "$real"; then
    umount "$kept"
    return 1
  fi
}

# Mounts the kept file system in its old place.
revert() {
  local kept=/run/medic-mounts/${dir##*/}
  mount --bind "$kept" "$real" || return
  umount "$kept" || return
  rm -d "$kept"
}
