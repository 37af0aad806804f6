# shellcheck shell=bash
# Shared by the changes to a mount.
#
# From path.sh: real
declare -g real

# Prints the `findmnt` columns $1 of the topmost mount at the path.
read_columns() {
  findmnt -rn -o "TARGET,$1" -T "$real" | tail -n 1 | cut -d ' ' -f 2-
}

# Prints the mount's source, type and options, or `not mounted`.
state() {
  if mountpoint -q "$real"; then
    read_columns SOURCE,FSTYPE,OPTIONS
  else
    echo "not mounted"
  fi
}

# Stops unless the path is a mount point.
must_be_mounted() {
  mountpoint -q "$real" || fail "$real is not a mount point: name the mount point itself"
}
