# shellcheck shell=bash
# The end of every change script. It runs the action that the first argument names.
#
# Medic joins these into one script for Bash 4.2 or later: the variables, defaults.sh, the files for the kind of change,
# and this file. A function in a later file replaces one with the same name. Each file lists what it takes from
# elsewhere with `declare -g`, which changes no value, but lets ShellCheck find a misspelt or unused name.
#
# A kind of change defines these functions:
#   state   prints a one-line summary of what the change affects. It must not print a secret.
#   apply   makes the change.
#   undo    reverts the change, even if it was only partly made.
#   locate  (optional) finds what the change acts on.
#   check   (optional) calls `fail` if the change cannot be made.
#   save    (optional) stores in $dir whatever `undo` needs besides the prior state.
#
# The folder $dir records the step:
#   run       this script, so that the change can be rolled back without Medic
#   before    the state before the change
#   after     the state after the change, once it is complete
#   undone    exists once the change has been rolled back
#   armed     exists once the rollback timer is running
#   decision  a link to `confirmed` or `expired`
#   expired   exists once the timer has tried to roll the change back
#
# From Medic:
#   folder     where to record the step
#   before     the approved state, or empty if any state will do
#   seconds    if set, a timer rolls the change back after this long, unless Medic confirms that it can still log in
#   deferred   set if the state will exist only after an earlier step of the plan has run
#   operation  with `unit`, set for a change that starts, stops or otherwise controls a unit
declare -g folder before seconds deferred operation unit

# Starts the rollback timer and waits until it runs. It is a systemd unit where possible, so that it is not killed when
# the login session ends.
start_timer() {
  if [ $UID = 0 ] && [ -d /run/systemd/system ]; then
    systemd-run --quiet --unit="medic-rollback-${dir##*/}" "$BASH" "$dir/run" timer
  else
    setsid "$BASH" "$dir/run" timer < /dev/null > /dev/null 2>&1 8>&- 9>&- &
  fi
  for _ in {1..100}; do
    if [ -e "$dir/armed" ]; then
      return 0
    fi
    sleep 0.1
  done
  return 1
}

# Proposes the decision $1, and succeeds if the change is confirmed. The timer and Medic both try to create the link,
# and the first one wins.
decide() {
  ln -sT "$1" "$dir/decision" 2> /dev/null
  [ "$(readlink "$dir/decision")" = confirmed ]
}

# Reverts the change once, unless someone has changed the same thing since.
roll_back() {
  local now
  if [ -e "$dir/undone" ]; then
    return 0
  fi
  locate
  now=$(state)
  if [ "$now" != "$(< "$dir/before")" ]; then
    if [ -s "$dir/after" ] && [ "$now" != "$(< "$dir/after")" ]; then
      fail "it was changed again after this step, so it was left alone: expected $(< "$dir/after"), found $now"
    fi
    undo || fail "the rollback failed; the prior state is in $dir"
  fi
  : > "$dir/undone"
}

# Records this script and the prior state $1. The file `before` is written last, so it shows that the record is whole.
record_step() {
  mkdir "$dir" || return
  printf '%s\n' "$BASH_EXECUTION_STRING" > "$dir/run" || return
  save || return
  printf '%s\n' "$1" > "$dir/before"
}

# Reports what the approver and the policy need to know. It changes nothing.
run_inspect() {
  local now
  report journal "${dir%/*/*}"
  locate
  if [ -n "$operation" ] && [ -n "$unit" ]; then
    report status "$(status)"
  fi
  if [ -z "$deferred" ]; then
    check
    now=$(state) || fail "the current state cannot be read"
    report state "$now"
  fi
}

# Makes the change, and rolls it back if it fails or outlasts the timer.
run_apply() {
  local now
  locate
  now=$(state) || fail "the current state cannot be read"
  if [ -n "$before" ] && [ "$now" != "$before" ]; then
    fail "nothing was changed, because the state is not the approved one: expected $before, found $now"
  fi
  check
  record_step "$now" || fail "nothing was changed, because the prior state cannot be saved in $dir"
  if [ -n "$seconds" ]; then
    start_timer || fail "nothing was changed, because the rollback timer did not start"
  fi
  # In a subshell, a call of `fail` does not skip the rollback.
  if ! (apply); then
    roll_back
    fail "the change failed, and the prior state is in place"
  fi
  state > "$dir/after"
  if [ -L "$dir/decision" ]; then
    rm -f "$dir/undone"
    roll_back
    fail "the change took too long"
  fi
}

# Waits for Medic's confirmation, and rolls the change back if none comes in time.
run_timer() {
  local left
  : > "$dir/armed"
  for ((left = seconds; left > 0; left--)); do
    if [ -L "$dir/decision" ]; then
      break
    fi
    sleep 1
  done
  if ! decide expired; then
    (roll_back) > "$dir/timer.log" 2>&1
    : > "$dir/expired"
  fi
}

# Prints how much of the change is in effect, and confirms a complete change that has a timer.
run_status() {
  if [ ! -s "$dir/before" ] || [ -e "$dir/undone" ]; then
    echo effect=absent
  elif [ -e "$dir/expired" ]; then
    echo effect=stuck
  elif [ -n "$seconds" ]; then
    if [ -s "$dir/after" ] && decide confirmed; then
      echo effect=applied
    else
      echo effect=pending
    fi
  elif [ -s "$dir/after" ]; then
    echo effect=applied
  else
    locate
    if [ "$(state)" = "$(< "$dir/before")" ]; then
      echo effect=absent
    elif [ -s "$dir/after" ]; then
      # The change has finished in the meantime.
      echo effect=applied
    else
      echo effect=partial
    fi
  fi
}

action=$1
case $0 in
  */run) dir=$(readlink -f "${0%/run}") ;;
  *) dir=$(readlink -m "$folder") ;;
esac
case $action in
  inspect) run_inspect ;;
  apply) run_apply ;;
  undo) roll_back ;;
  timer) run_timer ;;
  status) run_status ;;
  *) fail "usage: $0 undo" ;;
esac
