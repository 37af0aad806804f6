# shellcheck shell=bash
# Controls a systemd unit. Like the files for the other service managers, it defines `status`, `main_pid`, `check_unit`,
# `start_unit`, `stop_unit` and `restart_unit`.
#
# From Medic:
#   unit       the unit's name
#   member     the node that runs in the unit, or empty if it runs some other program
#   scope      `--user` for a user's unit
#   as_root    the words to put before a command that changes the unit, such as `sudo -n`
#   operation  such as `restart`
#   follows    set if an earlier step of the plan changes the same unit
# From frame.sh: dir
declare -g unit member scope as_root operation follows dir

# A node's unit is named without `.service`, to match the sudoers rules of `medic access`.
short=$unit
if [ -n "$member" ]; then
  short=${unit%.service}
fi

# Runs a `systemctl` command that changes something.
control() {
  "${as_root[@]}" systemctl "${scope[@]}" "$@"
}

# Prints the property $1 of the unit, or of the unit $2.
property() {
  local line
  line=$(systemctl "${scope[@]}" show -p "$1" -- "${2:-$unit}") || return
  echo "${line#*=}"
}

# Prints the unit's main process, or 0.
main_pid() {
  property MainPID
}

# A unit that keeps crashing is briefly `active` after each restart, so one that was restarted in the last 5 s counts.
is_crash_looping() {
  local age restarts
  age=$(ps -o etimes= -p "$(main_pid)" 2> /dev/null)
  restarts=$(property NRestarts)
  [ -n "$member" ] && ((${restarts:-0} > 1 && ${age:-0} < 5))
}

# Prints `running`, `failing` or `stopped`.
status() {
  case $(property ActiveState) in
    active | reloading | deactivating) ;;
    activating)
      if [ "$(property SubState)" = auto-restart ] || [ "$(main_pid)" = 0 ]; then
        echo failing
        return
      fi
      ;;
    inactive)
      echo stopped
      return
      ;;
    failed)
      echo failing
      return
      ;;
    *) return 1 ;;
  esac
  if is_crash_looping; then
    echo failing
  else
    echo running
  fi
}

# Loads changed unit files, and lifts the limit on starts. A refused reload matters only if the unit needs it.
prepare_unit() {
  if ! control daemon-reload && [ "$(property NeedDaemonReload)" != no ]; then
    return 1
  fi
  control reset-failed "$short" 2> /dev/null
  return 0
}

# Restarts the unit with its current files.
restart_unit() {
  prepare_unit || return
  control restart "$short"
}

# Starts the unit. A transient unit that this step stopped is first given its definition back.
start_unit() {
  if [ -e "$dir/transient" ] && [ "$(property LoadState)" = not-found ]; then
    cp -a "$dir/transient" "$(< "$dir/fragment")"
  fi
  prepare_unit || return
  # If the unit is waiting for an automatic restart, `systemctl start` would wait too.
  if [ "$(property SubState)" = auto-restart ] && control restart "$short"; then
    return 0
  fi
  control start "$short"
}

# Stops the unit.
stop_unit() {
  control stop "$short"
}

# Reports the unit's primary name, because the change may use an alias.
locate() {
  local id
  if ! id=$(property Id) || [ -z "$id" ]; then
    fail "systemd cannot be asked about $unit"
  fi
  report unit "$id"
}

# Stops if stopping the unit would end this script or another unit, or could not be rolled back.
must_be_safe_to_stop() {
  local group other
  group=$(property ControlGroup)
  if [[ -n $group && $(< /proc/self/cgroup)$'\n' == *:"$group"[/$'\n']* ]]; then
    fail "Medic's own commands run in $unit"
  fi
  for other in $(property RequiredBy) $(property BoundBy) $(property ConsistsOf); do
    if [ "$(property ActiveState "$other")" = active ]; then
      fail "$other depends on $unit and would stop too"
    fi
  done
  if [[ $(property Transient) == yes && $(property FragmentPath) != */transient/* ]]; then
    fail "$unit is a transient unit that could not be started again"
  fi
}

# Stops if the operation cannot work. A unit that is not a node's gets further checks.
check_unit() {
  local loaded
  loaded=$(property LoadState)
  if [[ $loaded == not-found && -z $member ]]; then
    fail "the host has no unit $unit: check its name"
  elif [[ $loaded == masked && $operation == *start && -z $follows ]]; then
    fail "$unit is masked: unmask it in an earlier step"
  fi
  if [ -n "$member" ]; then
    return 0
  fi
  if [[ $operation == *start && $(property Type) == oneshot ]]; then
    fail "$unit runs a one-time job, which cannot be rolled back: start it with a command instead, which needs two approvers"
  fi
  if [[ $operation == stop || $operation == restart ]]; then
    must_be_safe_to_stop
  fi
}

# systemd forgets a transient unit when it stops, so its definition is kept.
save() {
  if [ "$operation" = stop ] && [ "$(property Transient)" = yes ]; then
    property FragmentPath > "$dir/fragment" || return
    cp -a "$(< "$dir/fragment")" "$dir/transient"
  fi
}
