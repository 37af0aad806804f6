# shellcheck shell=bash
# Functions that measure the space and inodes of a node's $dirs and $mounts.

# The lines for each directory that measure_all_dirs has measured.
declare -A usage_of
# The output of each command that has run through `once`.
declare -A answers

# Measures the mount point $1. It may run in the root shell.
measure_mount() {
  local path counts
  # The kernel writes a space in a mount point as an octal escape.
  printf -v path %b "${1//\\/\\0}"
  counts=$(timeout 1 stat -f -c '%S %b %f %a %c %d' -- "$path") || return
  echo "statfs $counts $1"
}

# Like measure_mount, and tries again as root unless the mount hangs.
measure_with_rights() {
  measure_mount "$1"
  case $? in
    0 | 124) ;;
    *) as_root measure_mount "$1" ;;
  esac
}

# Measures the given directories. Only GNU's df reports the space and the inodes in one run.
measure_dirs() {
  local type size used free inodes taken left point rows=0
  while read -r type size used free inodes taken left point; do
    rows=$((rows + 1))
    # The first row is the header.
    if ((rows > 1)); then
      printf '%s\n' "space $type $size $used $free 0% $point" "inodes $type $inodes $taken $left 0% $point"
    fi
  done < <(exec timeout 3 df -k --output=fstype,size,used,avail,itotal,iused,iavail,target -- "$@")
  if ((rows > 0)) || df --output=size /proc > /dev/null; then
    return
  fi
  timeout 3 df -PTk -- "$@" | sed 's/^/space /'
  timeout 3 df -PTi -- "$@" | sed 's/^/inodes /'
}

# Fills $usage_of with one df for all the nodes. Whatever is missing from it, as after a timeout, each node measures for
# itself. The pipe has a timeout too, because a signal cannot end a process that waits for a disk.
measure_all_dirs() {
  local table='' row IFS=$'\n'
  ((${#all_dirs[@]} > 0)) || return
  # df prints nothing until it has measured everything. A `read` with a timeout is slow, so it takes only one byte.
  if read -r -t 1 -N 1 _; then
    IFS='' read -r -N 1000000 table
  fi < <(exec timeout 1 df -k --output=fstype,size,used,avail,itotal,iused,iavail,target,file -- "${!all_dirs[@]}")
  for row in $table; do
    IFS=' '
    # shellcheck disable=SC2086 # Splits the nine columns. There are more if a name has a space.
    set -- $row
    if [[ $# == 9 && $9 == /* ]]; then
      usage_of[$9]="space $1 $2 $3 $4 0% $8"$'\n'"inodes $1 $5 $6 $7 0% $8"
    fi
  done
}

# Runs a command only for the first node that asks for it, and gives the others the same answer.
once() {
  local key="$use_sudo $*"
  if [ -z "${answers[$key]+set}" ]; then
    answers[$key]=$("$@")
  fi
  echo "${answers[$key]}"
}

# Prints the usage of the node's mounts and directories.
read_disks() {
  local directory point printed='' unmeasured=()
  local -A is_measured=()
  for point in "${mounts[@]}"; do
    if [ -z "${is_measured[$point]}" ]; then
      once measure_with_rights "$point"
      is_measured[$point]=1
    fi
  done
  for directory in "${dirs[@]}"; do
    find_visible "$directory" || continue
    if [ -z "${usage_of[$visible]}" ]; then
      unmeasured+=("$visible")
    elif [ "${usage_of[$visible]}" != "$printed" ]; then
      printed=${usage_of[$visible]}
      echo "$printed"
    fi
  done
  if ((${#unmeasured[@]} > 0)); then
    once measure_dirs "${unmeasured[@]}"
  fi
}
