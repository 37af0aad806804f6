# shellcheck shell=bash
# Functions that find the directories and mounts that a node uses. They add them to $dirs and $mounts.

# Prints the words of the main process's command line, one per line.
list_arguments() {
  if [ -n "$pid" ]; then
    timeout 1 head -c 8192 "/proc/$pid/cmdline" | tr '\0 ' '[\n*]'
  fi
  echo
}

# Adds the directories that the unit, its name or its command line suggests.
find_dirs() {
  local IFS=$'\n' word base=${name%%@*} found=("${named[@]}")
  if [ "$runner" != container ]; then
    if [ -n "$base" ]; then
      found+=(/var/{lib,log}/{"$base","${base%-*}"})
    fi
    found+=(/var/log)
    for word in $arguments; do
      found+=("${word#-*=}")
    done
  fi
  for word in "${found[@]}"; do
    case $word/ in
      // | /proc/* | /sys/* | /dev/* | /run/* | /var/run/* | /etc/* | /usr/share/*) continue ;;
      /?*) ;;
      *) continue ;;
    esac
    # A directory may also be inside one that the login user cannot enter.
    if [[ -d $word || (-e ${word%/*} && ! -x ${word%/*}) ]]; then
      dirs+=("$word")
      echo "dir $word"
    fi
  done
}

# Fills $children_of, once for all the nodes.
read_parents() {
  local one parent
  if ((${#children_of[@]} > 0)); then
    return
  fi
  while read -r one parent; do
    children_of[parent]+=" $one"
  done < <(exec ps -e -o pid= -o ppid=)
}

# Adds processes and their descendants to the set $members, which is indexed by PID.
add_members() {
  local one
  for one in "$@"; do
    if [ -z "${members[one]}" ]; then
      members[one]=1
      # shellcheck disable=SC2086 # A list of PIDs.
      add_members ${children_of[one]}
    fi
  done
}

# Prints the cgroup file of each process in the node's cgroup. It runs in a subshell.
list_cgroup_files() {
  set +f
  exec grep -lF ":$cgroup" /proc/[0-9]*/cgroup
}

# Prints the writable mounts on which these processes have a file open, even a deleted one, and the first one's working
# directory. It reads only /proc, so a file system that hangs cannot block it. It may run in the root shell.
list_open_mounts() {
  local one open_ids id device point options rest cwd folders=()
  local -A first_point=() is_visible=()
  for one in "$@"; do
    folders+=("/proc/$one/fd")
  done
  open_ids=$(
    timeout 3 find "${folders[@]}" -lname '/*' \( ! -lname '/dev/*' -o -lname '/dev/shm/*' \) -printf '%hinfo/%f\n' |
      xargs -r grep -h ^mnt_id: |
      sort -u
    [ "${PIPESTATUS[0]}" != 124 ]
  ) || echo unlisted

  if [ -n "$open_ids" ]; then
    # Note where this shell sees each device.
    while read -r _ _ device _ point options rest; do
      is_visible[$device$point]=1
      if [[ $options == rw* && ($rest != *'- overlay '* || $point == /) ]]; then
        first_point[$device]=${first_point[$device]:-$point}
      fi
    done < /proc/self/mountinfo

    while read -r id _ device _ point options rest; do
      [[ $open_ids$'\n' == *$'\t'$id$'\n'* && $options == rw* && ! $point =~ ^/(proc|sys)(/|$) ]] || continue
      # A mount that only the processes can see is reached through /proc/PID/root.
      if [ -z "${is_visible[$device$point]}" ]; then
        point=${first_point[$device]:-/proc/$1/root$point}
      fi
      echo "mount $point"
    done < "/proc/$1/mountinfo"
  fi

  cwd=$(readlink "/proc/$1/cwd")
  if [[ $cwd != / && $cwd != *$'\n'* && $cwd -ef /proc/$1/cwd ]]; then
    echo "dir $cwd"
  fi
}

# Prints the writable mounts inside the node's directories.
list_mounts_below_dirs() {
  local point options directory
  while read -r _ _ _ _ point options _; do
    for directory in "${dirs[@]}"; do
      if [[ $options == rw* && $point == "$directory"/* ]]; then
        echo "mount $point"
      fi
    done
  done < /proc/self/mountinfo
}

# list_mounts IS_DENIED PID... prints the mounts that the processes use, or else `unlisted` and those that they may use.
list_mounts() {
  local is_denied=$1
  shift
  if [ -n "$is_denied" ] && as_root list_open_mounts "$@"; then
    return
  fi
  if (($# > 0)); then
    list_open_mounts "$@"
  fi
  if [[ -n $is_denied || $# == 0 ]]; then
    echo unlisted
  fi
  if [[ -n $is_denied || ($runner == unknown && -z $pid) ]]; then
    list_mounts_below_dirs
  fi
}

# Adds the mounts that the node's processes use.
find_mounts() {
  local one key value is_denied='' pids=(${pid:+"$pid"}) members=()
  read_parents
  add_members "${pids[@]}"
  if [ -n "$cgroup" ]; then
    for one in $(list_cgroup_files); do
      members[${one//[^0-9]/}]=1
    done
  fi
  for one in "${!members[@]}"; do
    # A process without a command line has exited.
    read -r -n 1 _ < "/proc/$one/cmdline" || continue
    if [ "$one" != "$pid" ]; then
      pids+=("$one")
    fi
    # Only root and a process's own user can list its files.
    if [ ! -e "/proc/$one/root" ]; then
      is_denied=1
    fi
  done
  # Open it outside the subshell, so that the other nodes can use it.
  if [ -n "$is_denied" ]; then
    open_root_shell
  fi
  while read -r key value; do
    echo "$key $value"
    case $key in
      mount) mounts+=("$value") ;;
      dir) dirs+=("$value") ;;
    esac
  done < <(list_mounts "$is_denied" "${pids[@]}")
}

# Sets $visible to the directory $1, or to the nearest one above it that the login user can see.
find_visible() {
  visible=$1
  while [[ $visible == /?*/* && ! -e $visible && ! -x ${visible%/*} ]]; do
    visible=${visible%/*}
  done
  [ -e "$visible" ]
}

# Prints the file system of the directory that the option --data-dir names.
find_data_mount() {
  if [[ $runner == container && $side == Source ]]; then
    return
  fi
  if [[ $arguments =~ --data-dir[=[:space:]](/[^[:space:]]*) ]] && find_visible "${BASH_REMATCH[1]}"; then
    timeout 1 df -PTk -- "$visible" | sed 's/^/data /'
  fi
}
