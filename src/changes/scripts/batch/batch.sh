# shellcheck shell=bash
# Makes several steps one change for frame.sh: all take effect or none does, and one timer rolls them back, last first.
# Follows changes.sh or commands.sh, which defines these functions of a step's index:
#   run_step      makes the step.
#   undo_step     reverts it.
#   is_in_effect  succeeds if it has begun and has not been reverted.
#
# The file $dir/running exists from before the first step until after the last, and stays if the script is killed.
#
# From Medic:
#   steps  one item for each step
# From frame.sh: action, dir
declare -g steps action dir

# Prints which steps are in effect.
state() {
  local n
  printf 'in effect:'
  for n in "${!steps[@]}"; do
    if is_in_effect "$n"; then
      printf ' %s' $((n + 1))
    fi
  done
  if [ -e "$dir/running" ]; then
    printf ' (unfinished)'
  fi
  echo
}

# Waits up to 10 s for a test to succeed.
wait_until() {
  for _ in {1..100}; do
    if test "$@"; then
      return 0
    fi
    sleep 0.1
  done
}

# Runs the steps in order, until one fails or the timer expires.
apply() {
  local n code=0
  : > "$dir/running" || return
  for n in "${!steps[@]}"; do
    if [ -L "$dir/decision" ] || ! run_step "$n"; then
      echo "error: stopped at change $((n + 1)) of ${#steps[@]}"
      code=1
      break
    fi
  done
  rm "$dir/running"
  if [ -L "$dir/decision" ]; then
    # The timer is rolling back, and no step must be reverted twice.
    wait_until -e "$dir/expired"
    fail "the changes took too long"
  fi
  return "$code"
}

# Reverts the steps, and stops at one that cannot be reverted, because it may depend on those before it.
undo() {
  local n
  if [ "$action" = timer ]; then
    wait_until ! -e "$dir/running"
  fi
  for ((n = ${#steps[@]} - 1; n >= 0; n--)); do
    if is_in_effect "$n"; then
      undo_step "$n" || return
    fi
  done
}
