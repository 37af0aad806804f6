# shellcheck shell=bash
# Functions for the processes that a command has started.
#
# A daemon leaves its process group and parent, closes its descriptors and may overwrite its environment, but it keeps
# its resource limits. The command is therefore tagged with $tag, a unique value of the limit on file locks, which Linux
# does not enforce.

# Prints the IDs of the processes that have the tag, or are in the command's process group.
list_tagged_processes() {
  {
    grep -l "^Max file locks  *$tag " /proc/[0-9]*/limits
    grep -l ") . [0-9]* $group " /proc/[0-9]*/stat
  } | cut -d/ -f3 | sort -nu
}

# Sets $descendants to their IDs, and $background to the first ID:NAME pairs. Fails if there are none.
find_descendants() {
  local LC_ALL=C pid stat name
  descendants=()
  background=''
  for pid in $(list_tagged_processes); do
    read -r stat < "/proc/$pid/stat" || continue
    [[ $stat != *') Z '* ]] || continue
    # A service manager or container engine has taken over a process that is in another cgroup.
    [ "$(< "/proc/$pid/cgroup")" = "$(< /proc/$$/cgroup)" ] || continue
    descendants+=("$pid")
    if ((${#descendants[@]} <= max_listed)); then
      name=${stat#*(}
      name=${name%)*}
      background+=" $pid:${name//[^[:alnum:]._-]/_}"
    fi
  done
  ((${#descendants[@]} > 0))
}

# Ends them all, with SIGTERM and then with SIGKILL. Sets $leftover to 1 if there were any.
end_descendants() {
  end_leftovers
  find_descendants || return 0
  leftover=1
  kill -TERM "${descendants[@]}"
  while find_descendants; do
    read_clock
    ((now_ms < kill_at_ms)) || break
    sleep 0.1
  done
  # A process can fork while it is being killed.
  for _ in 1 2 3; do
    if find_descendants && kill -KILL "${descendants[@]}"; then
      sleep 0.05
    fi
  done
}
