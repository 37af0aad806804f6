import { bash } from '../../../src/host/bash.js';

/** The part of the resource script that finds and measures a node's file systems. It runs after `find_process`. */
export const READ_DISKS = bash`
list_arguments() { [ -z "$pid" ] || timeout 1 head -c 8192 /proc/$pid/cmdline | tr '\0 ' '\n\n'; echo; }

find_dirs() {
  local IFS=$'\n' word base=#{name%%@*} found=("#{named[@]}")
  if [ $runner != container ]; then
    [ -z "$base" ] || found+=(/var/{lib,log}/{"$base","#{base%-*}"})
    found+=(/var/log)
    for word in $arguments; do found+=("#{word#-*=}"); done
  fi
  for word in "#{found[@]}"; do
    case $word/ in // | /proc/* | /sys/* | /dev/* | /run/* | /var/run/* | /etc/* | /usr/share/*) continue ;; /?*) ;; *) continue ;; esac
    [ -d "$word" ] || { [ -e "#{word%/*}" ] && [ ! -x "#{word%/*}" ]; } || continue
    dirs+=("$word"); echo "dir $word"
  done
}

# Reads every process's parent, once for all the nodes.
read_parents() {
  local one parent
  [ #{#children_of[@]} = 0 ] || return
  while read -r one parent; do children_of[parent]+=" $one"; done < <(exec ps -e -o pid= -o ppid=)
}

# Adds processes and their descendants to the set $members, which is indexed by PID.
add_members() {
  local one
  for one; do [ -n "#{members[one]}" ] || { members[one]=1; add_members #{children_of[one]}; }; done
}

# Prints the writable mounts on which these processes have a file open, even a deleted one. It reads only /proc, so a
# file system that hangs cannot block it. A mount that only the processes can see is reached through /proc/PID/root.
list_open_mounts() {
  local one ids id device point options rest cwd folders=()
  local -A first=() here=()
  for one; do folders+=(/proc/$one/fd); done
  ids=$(timeout 3 find "#{folders[@]}" -lname '/*' \( ! -lname '/dev/*' -o -lname '/dev/shm/*' \) -printf '%hinfo/%f\n' |
    xargs -r grep -h ^mnt_id: | sort -u; [ #{PIPESTATUS[0]} != 124 ]) || echo unlisted
  [ -z "$ids" ] || while read -r _ _ device _ point options rest; do
    here[$device$point]=1
    [[ $options != rw* || ($rest == *'- overlay '* && $point != /) ]] || : "#{first[$device]:=$point}"
  done < /proc/self/mountinfo
  [ -z "$ids" ] || while read -r id _ device _ point options rest; do
    [[ $ids$'\n' == *$'\t'$id$'\n'* && $options == rw* && ! $point =~ ^/(proc|sys)(/|$) ]] || continue
    [ -n "#{here[$device$point]}" ] || point=#{first[$device]:-/proc/$1/root$point}
    echo "mount $point"
  done < /proc/$1/mountinfo
  cwd=$(readlink /proc/$1/cwd)
  [[ $cwd == / || $cwd == *$'\n'* || ! $cwd -ef /proc/$1/cwd ]] || echo "dir $cwd"
}

list_mounts_below_dirs() {
  local point options directory
  while read -r _ _ _ _ point options _; do
    for directory in "#{dirs[@]}"; do [[ $options != rw* || $point != "$directory"/* ]] || echo "mount $point"; done
  done < /proc/self/mountinfo
}

# Only root and a process's own user can list its files. A process without a command line has exited.
find_mounts() {
  local one key value is_denied= pids=($pid) members=()
  read_parents; add_members $pid
  [ -z "$cgroup" ] || for one in $(set +f; exec grep -lF ":$cgroup" /proc/[0-9]*/cgroup); do members[#{one//[^0-9]}]=1; done
  for one in "#{!members[@]}"; do
    read -r -n 1 _ < /proc/$one/cmdline || continue
    [ $one = "$pid" ] || pids+=($one)
    [ -e /proc/$one/root ] || is_denied=1
  done
  # Open it outside the subshell, so that the other nodes can use it.
  [ -z "$is_denied" ] || open_root_shell
  while read -r key value; do
    echo "$key $value"
    case $key in mount) mounts+=("$value") ;; dir) dirs+=("$value") ;; esac
  done < <(
    if [ -n "$is_denied" ] && as_root list_open_mounts "#{pids[@]}"; then exit; fi
    [ #{#pids[@]} = 0 ] || list_open_mounts "#{pids[@]}"
    if [ -n "$is_denied" ] || [ #{#pids[@]} = 0 ]; then echo unlisted; fi
    if [ -n "$is_denied" ] || [ $runner$pid = unknown ]; then list_mounts_below_dirs; fi)
}

# Moves $directory up to the nearest one that the login user can see.
find_visible() {
  while [[ $directory == /?*/* && ! -e $directory && ! -x #{directory%/*} ]]; do directory=#{directory%/*}; done
  [ -e "$directory" ]
}

find_data_mount() {
  [[ $runner$side != containerSource && $arguments =~ --data-dir[=[:space:]](/[^[:space:]]*) ]] || return
  local directory=#{BASH_REMATCH[1]}
  find_visible && timeout 1 df -PTk -- "$directory" | sed 's/^/data /'
}

# The kernel writes a space in a mount point as an octal escape.
measure_mount() {
  local path counts
  printf -v path %b "#{1//\\/\\0}"
  counts=$(timeout 1 stat -f -c '%S %b %f %a %c %d' -- "$path") && echo "statfs $counts $1"
}

measure_with_rights() { measure_mount "$1" || [ $? = 124 ] || as_root measure_mount "$1"; }

# Only GNU's df reports the space and the inodes in one run.
measure_dirs() {
  local type size used free inodes taken left point rows=0
  while read -r type size used free inodes taken left point; do
    ((rows++)) && printf '%s\n' "space $type $size $used $free 0% $point" "inodes $type $inodes $taken $left 0% $point"
  done < <(exec timeout 3 df -k --output=fstype,size,used,avail,itotal,iused,iavail,target -- "$@")
  ((rows > 0)) || df --output=size /proc > /dev/null && return
  timeout 3 df -PTk -- "$@" | sed 's/^/space /'
  timeout 3 df -PTi -- "$@" | sed 's/^/inodes /'
}

# Fills $usage_of, by directory. Whatever is missing from it, as after a timeout, each node measures for itself. The pipe
# has a timeout too, because a signal cannot end a process that waits for a disk.
declare -A usage_of
measure_all_dirs() {
  local type size used free inodes taken left point directory rest
  [ #{#all_dirs[@]} = 0 ] || while read -r -t 1 type size used free inodes taken left point directory rest; do
    [[ $directory != /* || -n $rest ]] ||
      usage_of[$directory]="space $type $size $used $free 0% $point"$'\n'"inodes $type $inodes $taken $left 0% $point"
  done < <(exec timeout 1 df -k --output=fstype,size,used,avail,itotal,iused,iavail,target,file -- "#{all_dirs[@]}")
}

# Gives the nodes that ask for the same measurement the same answer.
declare -A answers
once() {
  local key="$use_sudo $*"
  [ -n "#{answers[$key]+set}" ] || answers[$key]=$("$@")
  echo "#{answers[$key]}"
}

read_disks() {
  local directory point visible=()
  local -A measured=()
  for point in "#{mounts[@]}"; do
    [ -n "#{measured[$point]}" ] || once measure_with_rights "$point"
    measured[$point]=1
  done
  for directory in "#{dirs[@]}"; do
    find_visible || continue
    if [ -n "#{usage_of[$directory]}" ]; then echo "#{usage_of[$directory]}"; else visible+=("$directory"); fi
  done
  [ #{#visible[@]} = 0 ] || once measure_dirs "#{visible[@]}"
}
`;
