# shellcheck shell=bash
# Sends a signal to one process. Follows role.sh. A PID can be reused, so a process is identified by its start time in
# clock ticks, which does not depend on the wall clock, and by the boot.
#
# From Medic:
#   pid      the process
#   program  the name of its program
#   signal   `TERM`, `KILL`, `CONT` or `HUP`
# From role.sh and frame.sh: fields, role, member, dir
declare -g pid program signal fields role member dir

# Reports the process to the approver.
report_process() {
  local uptime started
  report role "$role"
  report member "$member"
  report owner "$owner"
  report parent "${fields[1]}"
  report user "$(stat -c %U "/proc/$pid")"
  report condition "$condition"
  read -r uptime _ < /proc/uptime
  # In hundredths of a second: the time now, less the uptime, plus the ticks from the boot to the process's start.
  started=$(($(date +%s%N) / 10000000 - 10#${uptime/./} + ticks))
  report started $(((started + 50) / 100))
  report command "$(timeout 2 head -c 1024 "/proc/$pid/cmdline" | tr '\000-\037' ' ')"
}

# Reads the process, and stops unless it is the named program. Once the step has begun, the process may be gone.
locate() {
  if [ -d "$dir" ]; then
    return 0
  fi
  # /proc also answers for the ID of a thread.
  if ! read_stat "$pid" || ! grep -qs "^Tgid:.$pid$" "/proc/$pid/status"; then
    fail "nothing was changed, because there is no process $pid"
  fi
  condition=${fields[0]}
  ticks=${fields[19]}
  found=$(tr -c '[:print:]\n' '?' < "/proc/$pid/comm")
  group=$(get_group "$pid")
  if ((fields[6] & 0x200000)); then
    fail "process $pid is a kernel thread"
  fi
  # The kernel keeps 15 characters of a program's name.
  if [ "$found" != "${program:0:15}" ]; then
    fail "nothing was changed, because process $pid runs $found, not $program"
  fi
  if descends $$ "$pid" || grep -qsaE 'medic-(change|read)' "/proc/$pid/cmdline"; then
    fail "process $pid runs Medic's own commands"
  fi
  owner=$(grep -oE '[^/]+[.](service|scope)' <<< "$group" | tail -n 1)
  find_role
  report_process
}

# Prints which process it is, or `signalled`.
state() {
  if [ -e "$dir/ran" ]; then
    echo signalled
  elif [ -z "$ticks" ]; then
    cat "$dir/before"
  else
    echo "$found, $role process, started at tick $ticks of boot $(head -c 8 /proc/sys/kernel/random/boot_id)"
  fi
}

# Stops unless the signal can be sent, and would do what the approver expects.
check() {
  if [ "$condition" = Z ]; then
    fail "process $pid has already exited, and only its parent ${fields[1]} can remove it"
  fi
  kill -0 "$pid" 2> /dev/null || fail "process $pid belongs to another user: set access: repair for the host"
  # SIGHUP is the lowest bit in the mask of caught signals.
  if [ "$signal" = HUP ] && ! grep -qE '^SigCgt:.*[13579bdf]$' "/proc/$pid/status"; then
    fail "process $pid does not handle SIGHUP: use TERM to end it"
  fi
}

# Checks whether the same process is still running.
is_alive() {
  read_stat "$pid" || return
  [[ ${fields[19]} == "$ticks" && ${fields[0]} != Z ]]
}

# Prints the processes that the process is debugging.
list_traced() (
  set +f
  grep -ls "^TracerPid:.$pid$" /proc/[0-9]*/status | cut -d / -f 3
)

# Sends the signal. If it should end the process, waits until it has.
apply() {
  local traced
  mapfile -t traced < <(list_traced)
  is_alive || return
  : > "$dir/ran" || return
  kill -s "$signal" "$pid" || return
  if [[ $signal == CONT || $signal == HUP ]]; then
    return 0
  fi
  # A stopped process handles a signal only once it runs again.
  if [ "$condition" = T ]; then
    kill -s CONT "$pid" 2> /dev/null
  fi
  for _ in {1..200}; do
    is_alive || break
    sleep 0.1
  done
  if is_alive; then
    fail "SIG$signal was sent, but process $pid is still running after 20 s"
  fi
  # A debugger that is ended does not detach, and leaves the processes that it had stopped as they are.
  if [ ${#traced[@]} != 0 ]; then
    kill -s CONT "${traced[@]}" 2> /dev/null
  fi
  return 0
}

# A signal cannot be taken back.
undo() { :; }
