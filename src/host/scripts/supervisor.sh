# shellcheck shell=bash
# Functions that run one command and end it, even if Medic is gone. They need Bash 4.2 or later, and clock.sh.
#
# Inputs:
#   command          The command line.
#   timeout_ms       When the command gets SIGTERM.
#   kill_after_ms    The delay between SIGTERM and SIGKILL.
#   max_memory_mib   The limit for all of its processes together.
#   max_processes    The limit on their number.
#
# The calling script sets $home to the command's working directory, and opens descriptor 8 for its output. It sets
# $is_canceled to end the command early.
declare command timeout_ms kill_after_ms max_memory_mib max_processes

# Starts the command with this script's input, and sets $group to the ID of its process group.
start_command() {
  read_clock
  began_ms=$now_ms
  exec 9< <(run_and_report)
  exec 8>&-
  read -r group <&9
  first_pid=$group
  last_pid=$group
}

# Runs in a subshell outside the command's process group. It prints the group's ID, and later the exit code twice. They
# go through a pipe because `read` can wait with a timeout, and `wait` cannot.
run_and_report() {
  trap : HUP INT TERM
  set -m
  (
    cd "$home" || :
    exec bash --noprofile --norc -c "$command"
  ) <&0 >&8 2>&1 8>&- &
  exec 8>&-
  group=$!
  printf '%s\n' "$group"
  # A signal interrupts `wait`.
  wait "$group"
  while kill -0 "$group"; do
    wait "$group"
  done
  wait "$group"
  printf '%s\n' "$?" "$?"
}

# Sets $code to the command's exit code, and $why to exited, canceled, deadline, memory or processes.
wait_for_command() {
  local part='' status rounds=0
  why=exited
  code=''
  until read -r -t 0.05 part <&9; do
    status=$?
    # A read that times out may have consumed part of the line.
    code+=$part
    part=''
    # Only a timeout or a signal has a status above 128.
    if ((status <= 128)); then
      break
    fi
    read_clock
    rounds=$((rounds + 1))
    if [ "$why" = exited ]; then
      enforce_limits "$rounds"
    elif ((now_ms >= kill_at_ms)); then
      kill -KILL -- "-$group"
    fi
  done
  code+=$part
  # Bash 4.2 drops what it has read when it times out, so the second copy is read without a timeout.
  if read -r part <&9; then
    code=$part
  fi
}

# Begins to end the command if there is a reason to. $1 counts the calls, because only every fifth one measures.
enforce_limits() {
  if (($1 % 5 == 0)); then
    measure_group
  fi
  if [ "$why" != exited ]; then
    kill_at_ms=$now_ms
  elif [ -n "$is_canceled" ]; then
    terminate_group canceled
  elif ((now_ms - began_ms >= timeout_ms)); then
    terminate_group deadline
  fi
}

# Sends SIGTERM for the reason $1, and schedules SIGKILL.
terminate_group() {
  why=$1
  kill -TERM -- "-$group"
  kill_at_ms=$((now_ms + kill_after_ms))
}

# Sets $first_pid and $last_pid to the range in which the group's processes lie. Reading every process of a busy host
# would cost more than most commands do. Linux gives out PIDs in rising order, so the range ends at the newest. Once they
# have wrapped around, or if the kernel does not tell, it covers all.
find_pid_range() {
  local newest=0
  read -r newest < /proc/sys/kernel/ns_last_pid
  if ((newest >= last_pid)); then
    last_pid=$newest
  else
    first_pid=0
    last_pid=$((1 << 30))
  fi
}

# Sets $why if the group exceeds a limit. Only unshared memory counts, which excludes file-backed pages.
measure_group() {
  local LC_ALL=C folder stat resident shared count=0 pages=0
  if [ -z "$page_bytes" ]; then
    page_bytes=$(getconf PAGESIZE || echo 4096)
  fi
  find_pid_range
  for folder in /proc/[0-9]*; do
    ((${folder:6} >= first_pid && ${folder:6} <= last_pid)) || continue
    read -r stat < "$folder/stat" || continue
    [[ $stat == *" $group "* ]] || continue
    # shellcheck disable=SC2086 # Splits the fields after the program's name. The third is the process group.
    set -- ${stat##*) }
    [ "$3" = "$group" ] || continue
    read -r _ resident shared _ < "$folder/statm" || continue
    count=$((count + 1))
    pages=$((pages + resident - shared))
  done
  if ((pages * page_bytes >> 20 > max_memory_mib)); then
    why=memory
  elif ((count > max_processes)); then
    why=processes
  fi
}

# Ends what is left of the process group. Sets $leftover to 1 if there was anything, or else to 0.
end_leftovers() {
  leftover=0
  kill -0 -- "-$group" || return 0
  sleep 0.15
  kill -0 -- "-$group" || return 0
  leftover=1
  kill -TERM -- "-$group"
  sleep 0.15
  kill -KILL -- "-$group"
}
