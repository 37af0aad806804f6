# shellcheck shell=bash
# Mounts a file system as /etc/fstab describes it. Follows mount-point.sh.
#
# From Medic:
#   path  the mount point
#   data  the data directories of the host's nodes
# From path.sh: real
declare -g path data real

# Stops unless /etc/fstab has the mount, and it would hide no data.
check() {
  local one place
  must_exist
  if mountpoint -q "$real"; then
    fail "$real is already mounted"
  fi
  findmnt --fstab "$path" > /dev/null || fail "/etc/fstab has no entry for $path"
  for one in "${data[@]}"; do
    while IFS= read -r -d '' place; do
      if [[ $one/ == "$place"/* && -n $(ls -A "$one" 2> /dev/null) ]]; then
        fail "the mount would hide the data in $one"
      fi
    done < <(
      printf '%s\0' "$real"
      list_mounted "$real"
    )
  done
}

# /etc/fstab knows the mount point by the path as it was given.
apply() {
  mount --target "$path"
}

# Fails if the file system is in use.
revert() {
  umount "$real"
}
