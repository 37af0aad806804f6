# shellcheck shell=bash
# Stops a unit. Follows the file of its service manager.
#
# From Medic:
#   unit  the unit's name
# From frame.sh: dir
declare -g unit dir

# Prints the status. A unit may count as failing or as stopped after this step, and both are the step's result.
state() {
  local now
  now=$(status) || return
  if [ -e "$dir/ran" ] && [ "$now" != running ]; then
    echo "stopped by Medic"
  else
    echo "$now"
  fi
}

# The rollback must not start a unit that someone else stopped.
check() {
  check_unit
  if [ "$(status)" = stopped ]; then
    fail "$unit is already stopped"
  fi
}

# Records the attempt, and stops the unit.
apply() {
  : > "$dir/ran"
  stop_unit
}

# Starts the unit again.
undo() {
  start_unit
}
